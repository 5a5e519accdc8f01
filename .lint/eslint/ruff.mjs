// Runs Ruff on the files of the arguments. Debian has no package of it, so this is the build of its makers for Node.js.
import { readFileSync } from 'node:fs';
import process from 'node:process';
import { PositionEncoding, Workspace } from '@astral-sh/ruff-wasm-nodejs';

const ruff = Workspace.fromToml(readFileSync('.lint/ruff.toml', 'utf8'), PositionEncoding.Utf32);
for (const file of process.argv.slice(2)) {
  for (const finding of ruff.check(readFileSync(file, 'utf8'))) {
    process.stdout.write(`${file}:${finding.start_location.row}: ${finding.code} ${finding.message}\n`);
    process.exitCode = 1;
  }
}
