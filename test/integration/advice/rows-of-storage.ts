import { SLOW } from '../../lab/slow-tests.ts'
import { programsMissing } from '../../lab/support.ts'
import { cured, type Row, row } from './row.ts'

const TLS = 'AWS_ENDPOINT_URL=https://127.0.0.1:$TLS_PORT'
const TRUSTED = 'AWS_CA_BUNDLE=$CERTIFICATES/valid.pem'
/** Too long for DNS, so no server is asked. */
const UNKNOWN_HOST = `${'x'.repeat(64)}.invalid`

/** The proxy is the server, so no name is looked up. */
const PROXIED = 'AWS_ENDPOINT_URL=http://storage.invalid HTTP_PROXY=http://ada:secret@127.0.0.1:$PROXY_PORT'

/** The wrong settings, and what the advice makes of them. Without a correction, the rig's own settings apply. */
const SETTINGS: readonly (readonly [advice: string, wrong: string, corrected?: string])[] = [
  ['no-credentials', 'AWS_ACCESS_KEY_ID= AWS_SECRET_ACCESS_KEY='],
  ['denied', 'AWS_ACCESS_KEY_ID=unknown'],
  ['expired-credentials', 'AWS_ACCESS_KEY_ID=expired'],
  ['no-downloads', 'AWS_ACCESS_KEY_ID=writer'],
  ['no-bucket', 'HG_CACHE_REMOTE=s3://missing'],
  ['failed', 'HG_CACHE_REMOTE=s3://broken'],
  ['throttled', 'HG_CACHE_REMOTE=s3://shared', 'HG_CACHE_REMOTE=s3://shared/own'],
  ['region', 'HG_CACHE_REMOTE=s3://european', 'HG_CACHE_REMOTE=s3://european AWS_REGION=eu-west-1'],
  ['endpoint', 'AWS_ENDPOINT_URL=127.0.0.1:$PLAIN_PORT'],
  ['addressing-style', 'AWS_S3_ADDRESSING_STYLE=paths', 'AWS_S3_ADDRESSING_STYLE=path'],
  ['host-name', `AWS_ENDPOINT_URL=http://${UNKNOWN_HOST}`],
  ['connection-refused', 'AWS_ENDPOINT_URL=http://127.0.0.1:$CLOSED_PORT'],
  ['web-page', 'AWS_ENDPOINT_URL=http://127.0.0.1:$CONSOLE_PORT'],
  ['handshake', 'AWS_ENDPOINT_URL=https://127.0.0.1:$PLAIN_PORT'],
  ['certificate-authority', TLS, `${TLS} ${TRUSTED}`],
  ['ca-bundle', `${TLS} AWS_CA_BUNDLE=missing.pem`, `${TLS} ${TRUSTED}`],
  ['certificate-name', `AWS_ENDPOINT_URL=https://localhost:$TLS_PORT ${TRUSTED}`, `${TLS} ${TRUSTED}`],
  [
    'certificate-time',
    'AWS_ENDPOINT_URL=https://127.0.0.1:$EXPIRED_PORT AWS_CA_BUNDLE=$CERTIFICATES/expired.pem',
    `${TLS} ${TRUSTED}`,
  ],
  ['proxy', 'HTTP_PROXY=127.0.0.1:$CLOSED_PORT', 'HTTP_PROXY=127.0.0.1:$CLOSED_PORT NO_PROXY=127.0.0.1'],
  ['virtual-host', PROXIED, `${PROXIED} AWS_S3_ADDRESSING_STYLE=virtual`],
  ['proxy-login', 'HTTP_PROXY=127.0.0.1:$PROXY_PORT', 'HTTP_PROXY=http://ada:secret@127.0.0.1:$PROXY_PORT'],
]

const doctor = (settings: string) => `HG_CACHE_REMOTE=s3://results ${settings} hg doctor`
const upload = (settings: string) =>
  `export HG_CACHE_REMOTE=s3://results AWS_ACCESS_KEY_ID=reader ${settings}; edit; hgbuild make -s a.o; hg cache flush; hg doctor`

const nextBuild = 'export HG_CACHE_REMOTE=s3://results; edit; hgbuild make -s a.o; hg doctor'

const inBucket = (name: string) => `export AWS_ENDPOINT_URL=http://127.0.0.1:$KEEPING_PORT HG_CACHE_REMOTE=s3://${name}`
/** As the next CI job would. */
const nextJob = (bucket: string, settings = '') =>
  `${inBucket(bucket)} ${settings}; hg node stop; rm -rf $HG_HOME/cache; hgbuild make -sB a.o; hg cache flush; hg doctor`
const UNTIL_NOTICED = `for _ in $(seq 30); do hg doctor | grep -A1 'too slowly' && break; sleep 0.5; done`
const COLLEAGUE = `${inBucket('near')}; home pc; on pc hgbuild make -s a.o; on pc hg cache flush`
const FROM_BUCKET = { hasOwnNodes: true, setUp: COLLEAGUE, gain: /1 cached/, skip: SLOW }
const SLOW_LOGIN = `program login 'sleep 12; echo "{\\"Version\\": 1, \\"AccessKeyId\\": \\"a\\", \\"SecretAccessKey\\": \\"b\\"}"'
  printf '[default]\\ncredential_process = %s\\n' $PWD/login > config`

export const STORAGE_ROWS: readonly Row[] = [
  ...SETTINGS.map(([name, wrong, corrected = '']) =>
    cured(`storage/${name}`, 'storage', doctor(wrong), doctor(corrected), { gain: /^ok +storage: s3:/m }),
  ),
  cured('storage/clock', 'storage', doctor('faketime 2020-06-01'), doctor(''), {
    gain: /^ok +storage: s3:/m,
    skip: programsMissing('faketime'),
  }),
  // An upgrade in place can take the file away for a moment.
  row('storage/client-stopped', nextBuild, nextBuild, {
    hasOwnNodes: true,
    settles: true,
    setUp: `package copy; UNDER="env PATH=$PWD/copy/bin:$PATH" start desk; mv $(find copy/dist -name s3-thread.js | tee place) .`,
    follow: 'mv s3-thread.js $(cat place); hg node restart',
    gain: /^ok +storage: s3:/m,
  }),
  row('storage/no-uploads', upload(''), upload('HG_CACHE_REMOTE_MODE=read-only'), {
    hasOwnNodes: true,
    settles: true,
    gain: /^ok +storage: .*read-only/m,
  }),
  cured('storage/silent', 'storage', doctor('AWS_ENDPOINT_URL=http://127.0.0.1:$SILENT_PORT'), doctor(''), {
    gain: /^ok +storage: s3:/m,
    skip: SLOW,
  }),
  row('storage/full', nextJob('full'), `${nextJob('full')}; ${nextJob('full')}`, {
    ...FROM_BUCKET,
    setUp: '',
    follow: `${inBucket('full')}; curl -sS --noproxy '*' -X PUT "$AWS_ENDPOINT_URL/full?lifecycle"`,
    skip: SLOW || programsMissing('curl'),
  }),
  // The download outlasts the build, and only its end shows that the storage is slow.
  row('storage/slow', `${nextJob('distant')}; ${UNTIL_NOTICED}`, nextJob('near'), FROM_BUCKET),
  row('storage/other-key', nextJob('near'), `${nextJob('near/desk')}; ${nextJob('near/desk')}`, {
    ...FROM_BUCKET,
    setUp: `key desk 1; key pc 2; ${COLLEAGUE}`,
  }),
  row(
    'storage/slow-credentials',
    nextJob('near', 'AWS_CONFIG_FILE=$PWD/config AWS_ACCESS_KEY_ID= AWS_SECRET_ACCESS_KEY='),
    nextJob('near'),
    { ...FROM_BUCKET, setUp: `${SLOW_LOGIN}; ${COLLEAGUE}` },
  ),
]
