/** What `hg doctor` advises. The tests follow each piece by its name. */
export const DOCTOR_ADVICE = {
  'newer-state': 'use the newer version, or remove the file',
  'compiler-retried': 'the node retries automatically; until then, that compiler runs locally',
  'install-mingw': 'install MinGW-w64 (MSYS2 has it) or LLVM, and add its `bin` directory to PATH',
  'install-compiler': 'install one; without it this machine can compile neither its own builds nor those of peers',
  'start-node': 'start one with `hg node start`; `hgbuild` does so too',
  'silent-node': (stateDirectory: string) => `see \`hg node logs\`; the state directory is ${stateDirectory}`,
  'restart-node': '`hg node restart`',
  'start-again': '`hg node stop`, then `hg node start` (for a service, repeat your `hg service install` command)',
  'free-memory': 'close other programs or raise the container’s memory limit; the node then offers its slots again',
  'other-ports': 'choose other ports or stop the programs that use them; otherwise the node picks free ones',
  'mercurial-first': 'put that directory first in PATH, and type `hybridgrid` instead of hg',
  'add-to-path': (directory: string) => `add ${directory} to the end of PATH`,
  'report-peer-failure':
    'the build was correct but slower; this is a bug in hybridgrid, so please report it with `hg doctor --report`',
  'close-watchers': 'close other programs that watch files',
  'raise-watches': (limit: string) => `raise the limit with \`sudo sysctl ${limit}\`, then run \`hg node restart\``,
  'node-in-terminal':
    'start the node from this terminal: `hg service remove`, `hg node stop`, `hg node start --detach`',
  'allow-folders': 'allow "node" in System Settings > Privacy & Security > Files & Folders, and answer any open prompt',
  'second-node':
    'leave that node running, and start another one here: unset HG_HOME and run `hg node start --detach`, with HG_MESH_KEY set to the mesh’s key',
  'peer-of-container':
    'mDNS does not leave a container’s network: set HG_PEERS to a member’s HOST:9000 and HG_MESH_KEY to its key file, and restart the node',
  'allow-mdns':
    'if there are any, a firewall may be blocking mDNS (UDP port 5353); or name one with `--peer HOST:9000`',
  'name-peer': 'name one with `--peer HOST:9000`, or switch mDNS on',
  'newer-records': (afterLoss: string) => `use the newer version; or stop the node, remove the file, and ${afterLoss}`,
  'repair-records': (next: string) => `make room on its disk, or repair its permissions; ${next}`,
  'damaged-records': (afterLoss: string, copy: string) => `${afterLoss}; then remove ${copy}`,
  'restart-worker': 'it retries automatically; if that does not help, restart it',
  'worker-unfit': 'the node accepts none until this is fixed; your own builds are not affected',
  'trust-members': 'nothing is needed if you trust every member of the mesh',
  'unusable-compiler': (client: string) => `until that changes, this machine does not compile with it for ${client}`,
  'report-scanner':
    'such a source is now cached by its preprocessed text; please report this, and run `hgbuild --recache` once for its project',
  'size-unit': 'a number without a unit means bytes; write a size such as "5G", or 0 to store nothing',
  'rename-file': (name: string) => `rename it to ${name}, or remove it`,
  'lost-peer':
    'it rejoins by itself once it is on the network and its node runs; `hg node status` there shows whether it does',
  'rebuild-objects': (peer: string) => `delete the objects that \`hg jobs --from ${peer}\` lists and build again`,
  'block-peer': (peer: string) => `\`hg peer block ${peer}\` stops using it and its results`,
  'unblock-peer': (peer: string) => `check that machine's memory and compiler, then \`hg peer unblock ${peer}\``,
} as const
