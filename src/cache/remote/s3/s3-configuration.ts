import { S3Client, type S3ClientConfig } from '@aws-sdk/client-s3'
import { getProfileName, parseKnownFiles } from '@smithy/core/config'
import { StorageError } from '../bucket.ts'
import { type Agents, httpAgents } from './http-agents.ts'

/** A client's configuration, without its credentials. */
export type Server = S3ClientConfig & { readonly region: string; readonly requestHandler: Agents }

const DEFAULT_REGION = 'us-east-1'

/** Fills in what the SDK's own lookup of variables and profiles leaves open, as the AWS CLI does. */
export async function findServer(): Promise<Server> {
  const { env } = process
  const profile = (await parseKnownFiles({ ignoreCache: true }))[getProfileName({})] ?? {}
  const { config } = new S3Client({})
  const endpoint = await config.serviceConfiguredEndpoint?.()
  if (endpoint !== undefined && !(/^https?:\/\//i.test(endpoint) && URL.canParse(endpoint)))
    throw new StorageError({ code: 'failed' }, 'InvalidEndpoint')
  const style = env.AWS_S3_ADDRESSING_STYLE ?? profile['s3.addressing_style'] ?? 'auto'
  if (!['auto', 'path', 'virtual'].includes(style)) throw new StorageError({ code: 'failed' }, 'InvalidAddressingStyle')
  const region = env.AWS_REGION ?? profile.region ?? env.AWS_DEFAULT_REGION
  return {
    // The SDK asks EC2's metadata service, which takes a second elsewhere and says nothing about another server.
    region: region ?? (endpoint === undefined ? await config.region().catch(() => DEFAULT_REGION) : DEFAULT_REGION),
    // Other servers than Amazon's seldom have a DNS name for each bucket.
    forcePathStyle: style === 'auto' ? endpoint !== undefined : style === 'path',
    // Several of them refuse Amazon's newer checksums, and results have digests of their own.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    expectContinueHeader: false, // It costs a round trip.
    requestHandler: httpAgents({ AWS_CA_BUNDLE: profile.ca_bundle, ...env }),
  }
}

/** The SDK's usual chain of credentials. Its requests for roles and single sign-on use the bucket's proxy and certificates. */
export async function findCredentials(
  { region, requestHandler }: Server,
  { allowsAnonymous }: { readonly allowsAnonymous: boolean },
): Promise<S3ClientConfig> {
  const { config } = new S3Client({ region })
  const init = { ignoreCache: true, clientConfig: { requestHandler }, parentClientConfig: { region: config.region } }
  const credentials = config.credentialDefaultProvider(init)
  const isAnonymous = allowsAnonymous && (await credentials().catch(() => undefined)) === undefined
  return isAnonymous ? ANONYMOUS : { credentials }
}

const ANONYMOUS: S3ClientConfig = {
  credentials: { accessKeyId: '', secretAccessKey: '' },
  signer: { sign: async (request) => request },
}
