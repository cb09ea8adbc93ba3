import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { MINIO } from '../../setup/storage-tools.ts'

export const BUCKET = 'results'
const USER = 'storage-test-user'
export const SECRET = 'storage-test-secret-3f9a'

/** The command and environment of a MinIO server with one empty bucket in `folder`. It contacts nobody. */
export function minioCall(folder: string, address: string): { argv: string[]; env: Record<string, string> } {
  mkdirSync(join(folder, 'data', BUCKET), { recursive: true }) // It takes a directory for a bucket.
  return {
    argv: [MINIO, 'server', '--quiet', '--address', address, join(folder, 'data')],
    env: {
      HOME: folder,
      MINIO_ROOT_USER: USER,
      MINIO_ROOT_PASSWORD: SECRET,
      MINIO_UPDATE: 'off',
      MINIO_BROWSER: 'off',
      MINIO_CALLHOME_ENABLE: 'off',
      MINIO_CI_CD: 'on', // Accepts a directory on the root disk, and reserves less memory.
    },
  }
}

/** The variables that lead an S3 client to this address, and keep it from Amazon, instance metadata and ~/.aws. */
export function awsEnvironment(address: string): Record<string, string> {
  return {
    AWS_ENDPOINT_URL: `http://${address}`,
    AWS_ENDPOINT_URL_S3: `http://${address}`,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: '/dev/null',
    AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
    AWS_ACCESS_KEY_ID: USER,
    AWS_SECRET_ACCESS_KEY: SECRET,
  }
}
