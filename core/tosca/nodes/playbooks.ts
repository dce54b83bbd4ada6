/** Reports operations that are implemented by an Ansible playbook, which other orchestrators run, but a host cannot execute. */
import type { Model } from "../resolve/model.ts";
import type { ArtifactFile, FindArtifact } from "./artifact_files.ts";

const firstLine = "#!/usr/bin/env -S ansible-playbook --connection=local --inventory=localhost,";

/** Only this many bytes of a script are examined. */
const headBytesMax = 65_536;

/** Reports each playbook once: as an error if `isRefused` returns true for its file, and otherwise as a warning. */
export async function checkPlaybooks(
  { scripts, report }: Model,
  find: FindArtifact,
  isRefused: (file: string) => boolean = () => false,
): Promise<void> {
  for (const [file, [{ at, label }]] of Map.groupBy(scripts, ({ file }) => file)) {
    if (!isBarePlaybook(await readHead(await find(file)))) continue;
    const name = file.split("/").at(-1);
    report[isRefused(file) ? "error" : "warn"]("TOSCA_PLAYBOOK", at, {
      what: `Cannot run ${label}: "${name}" is an Ansible playbook without a "#!" line`,
      why: "Khutulun executes the file itself, on the instance's host",
      fix: 'Install Ansible on the hosts, give each play "hosts: all", read inputs with ' +
        `lookup('env', 'NAME'), and add this first line to the playbook: ${firstLine}`,
    });
  }
}

async function readHead(found: ArtifactFile | undefined): Promise<string> {
  for await (const piece of found?.pieces?.() ?? []) {
    return new TextDecoder().decode(piece.subarray(0, headBytesMax));
  }
  return "";
}

/** Whether a text is a YAML list with a play. No shell script begins like a list, so the file's name and type do not matter. */
function isBarePlaybook(text: string): boolean {
  const content = text.replaceAll(/^(?:[ \t]*#|%).*|^---/gm, "").trimStart();
  return !text.startsWith("#!") && /^(?:-\s|\[\s*\{)/.test(content) &&
    /\b(?:hosts|import_playbook)["']?\s*:/.test(content);
}
