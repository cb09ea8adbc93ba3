import { devNull } from 'node:os'
import { S3Client, type S3ClientConfig } from '@aws-sdk/client-s3'
import { externalDataInterceptor, getProfileName, parseKnownFiles } from '@smithy/core/config'
import { StorageError } from '../bucket.ts'
import type { StorageFiles } from '../storage-choice.ts'
import { type Agents, type CertificateStores, httpAgents } from './http-agents.ts'
import { isUnknownAuthority } from './s3-errors.ts'

/** A client's configuration, without its credentials. */
export type Server = S3ClientConfig & {
  readonly endpoint?: string
  readonly region: string
  readonly requestHandler: Agents
}

const DEFAULT_REGION = 'us-east-1'

/** Makes the SDK see these contents, whatever another job writes to the files later. */
export function useFiles(files: StorageFiles): void {
  for (const [path, text] of Object.entries(files)) externalDataInterceptor.interceptFile(path, text)
}

/** The public regions of AWS share their buckets' names. Others, such as those in China, have their own. */
export function serverName({ endpoint, region }: Server): string {
  if (endpoint !== undefined) return new URL(endpoint).href
  return /^(?!cn)[a-z]{2}-[a-z]+-\d+$/.test(region) ? 'aws' : `aws ${region}`
}

/** Fills in what the SDK's own lookup of variables and profiles leaves open, as the AWS CLI does. */
export async function findServer(stores: CertificateStores): Promise<Server> {
  const { env } = process
  const profile = (await parseKnownFiles({ ignoreCache: true }))[getProfileName({})] ?? {}
  const { config } = new S3Client({})
  const endpoint = await config.serviceConfiguredEndpoint?.()
  if (endpoint !== undefined && !(/^https?:\/\//i.test(endpoint) && URL.canParse(endpoint)))
    throw new StorageError({ code: 'failed' }, 'InvalidEndpoint')
  const style = env.AWS_S3_ADDRESSING_STYLE ?? profile['s3.addressing_style'] ?? 'auto'
  if (!['auto', 'path', 'virtual'].includes(style)) throw new StorageError({ code: 'failed' }, 'InvalidAddressingStyle')
  const region = env.AWS_REGION ?? env.AWS_DEFAULT_REGION ?? profile.region
  return {
    ...(endpoint === undefined ? { ignoreConfiguredEndpointUrls: true } : { endpoint }),
    // The SDK asks EC2's metadata service, which takes a second elsewhere and says nothing about another server.
    region: region ?? (endpoint === undefined ? await config.region().catch(() => DEFAULT_REGION) : DEFAULT_REGION),
    // Other servers than Amazon's seldom have a DNS name for each bucket.
    forcePathStyle: style === 'auto' ? endpoint !== undefined : style === 'path',
    // Several of them refuse Amazon's newer checksums, and results have digests of their own.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    expectContinueHeader: false, // It costs a round trip.
    requestHandler: httpAgents({ AWS_CA_BUNDLE: profile.ca_bundle, ...env }, stores),
  }
}

/** The SDK's usual chain of credentials. Its requests for roles and single sign-on use the bucket's proxy and certificates. */
export async function findCredentials(
  { region, requestHandler }: Server,
  { allowsAnonymous, credentialsFile }: { readonly allowsAnonymous: boolean; readonly credentialsFile?: string },
): Promise<S3ClientConfig> {
  const { config } = new S3Client({ region })
  // If a build's own credentials fail, the chain must not go on to the machine's role.
  if (credentialsFile !== undefined) process.env.AWS_EC2_METADATA_DISABLED = 'true'
  const credentials = config.credentialDefaultProvider({
    ignoreCache: true,
    clientConfig: { requestHandler },
    parentClientConfig: { region: config.region },
    // With the name of a profile, the SDK ignores keys in variables.
    ...(credentialsFile && {
      profile: credentialsFile === devNull ? '' : 'default',
      filepath: credentialsFile,
      configFilepath: devNull,
    }),
  })
  try {
    await credentials()
    return { credentials }
  } catch (error) {
    if (allowsAnonymous && !isUnknownAuthority(error)) return ANONYMOUS
    throw error
  }
}

const ANONYMOUS: S3ClientConfig = {
  credentials: { accessKeyId: '', secretAccessKey: '' },
  signer: { sign: async (request) => request },
}
