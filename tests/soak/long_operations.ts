/** The operations that take minutes. They have fixed places in a run, so that 40 operations contain each of them once. */
import type { Operation } from "./operations.ts";

const period = 40;
const templates = "/mnt/lab/examples/soak";

export function longOperationAt(number: number): Operation | undefined {
  switch (number % period) {
    case 4:
      return confinedPreview(`r${number}`);
    case 6:
      return moveState(`/mnt/state/${number}`);
    case 8:
      return pointInTimeRestore(`ledger-${number}`);
  }
}

/** A deployer builds a compose project in the confined namespace, and deletes it again. */
function confinedPreview(release: string): Operation {
  const command =
    `khutulun --context ci service deploy preview /mnt/lab/soak/preview -i RELEASE=${release}`;
  return {
    title: "deploy a confined preview",
    before: [`cp -r ${templates}/preview /mnt/lab/soak`, "cp /bin/busybox /mnt/lab/soak/preview"],
    command,
    retry: command,
    after: [
      `soak serves preview ${release}-unprivileged`,
      "khutulun --context ci service delete preview --volumes",
    ],
    effects: [],
  };
}

function moveState(directory: string): Operation {
  const command = `khutulun cluster move-state ${directory}`;
  return {
    title: "move the state",
    before: [`mkdir -m 0700 ${directory}`],
    command,
    retry: command,
    after: [
      `find /mnt/state -mindepth 1 -maxdepth 1 -exec test -e {}/moved-to ';' -exec rm -r {} +`,
    ],
    effects: [],
  };
}

function pointInTimeRestore(service: string): Operation {
  const ledger = `${templates}/ledger ${service}`;
  return {
    title: "restore PostgreSQL to a point in time",
    before: [`${ledger} deploy`, `${ledger} damage`],
    command: `${ledger} restore`,
    retry: `${ledger} restore-again`,
    after: [`${ledger} check`, `khutulun service delete ${service} --volumes`],
    effects: [],
  };
}
