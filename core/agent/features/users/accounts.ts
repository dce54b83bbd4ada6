/** Creates and removes the local accounts of service users. */
import { fail, formatServiceRef, Mutex, type ServiceRef } from "../../../base/mod.ts";
import { resourceName, type Step } from "../../../plan/mod.ts";
import { ifMissing } from "../../../ports/mod.ts";
import { runStep } from "../../engine/execute/effects.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import {
  accountComment,
  findConflict,
  type ServiceUser,
  serviceUserOf,
} from "../../services/users/service_user.ts";

type Context = Pick<AgentContext, "files" | "logger" | "options" | "processes">;

const commandMsMax = 60_000;

/** The exit code of `groupadd` and `useradd` if the name exists, as it may after a crash. */
const nameExistsExit = 9;

/** The arguments are a database of getent(1), a name, and the command to run if the name is missing. */
const unlessPresent = 'getent "$0" "$1" >/dev/null || { shift; exec "$@"; }';

/**
 * Returns the steps that create an account. It has no password, no shell and no home directory of its own. With `isForScript`,
 * each command first looks for the account, because a script may run twice.
 */
export function creationSteps(
  ref: ServiceRef,
  { id, name }: ServiceUser,
  item: string,
  isForScript = false,
): Step[] {
  const guarded = (database: string, argv: string[]): string[] =>
    isForScript ? ["sh", "-c", unlessPresent, database, name, ...argv] : argv;
  const common = { item, owns: [], timeoutMs: commandMsMax };
  const group = ["groupadd", "--system", `--gid=${id}`, name];
  // With the range set to the id, useradd does not warn that the id is above the system ids.
  const user = [
    ...["useradd", "--system", `--key=SYS_UID_MAX=${id}`, `--uid=${id}`, `--gid=${id}`],
    ...["--no-create-home", "--no-log-init", "--home-dir=/", "--shell=/usr/sbin/nologin"],
    ...[`--comment=${accountComment(ref)}`, name],
  ];
  return [{
    ...common,
    key: `create group ${name}`,
    why: `create the group of service "${formatServiceRef(ref)}"`,
    needs: [],
    do: { exec: { argv: guarded("group", group), okExit: [0, nameExistsExit] } },
  }, {
    ...common,
    key: `create user ${name}`,
    why: `create the user of service "${formatServiceRef(ref)}"`,
    needs: [`create group ${name}`],
    do: { exec: { argv: guarded("passwd", user), okExit: [0, nameExistsExit] } },
  }];
}

export class Accounts {
  /** The tools lock `/etc/passwd`, and fail if they wait too long for each other. */
  readonly #mutex = new Mutex();

  constructor(private readonly context: Context) {}

  /** Returns the steps that this host still needs for the account. Throws if another account has its id or name. */
  async missingSteps(ref: ServiceRef, user: ServiceUser, item: string): Promise<Step[]> {
    const { options: { hostName: host }, processes } = this.context;
    if ((await this.#accountsOf(ref)).some(({ id }) => id === user.id)) return [];
    const conflict = await findConflict(processes, ref, user);
    if (conflict === undefined) return creationSteps(ref, user, item);
    fail("AGENT_SERVICE_USER", {
      what: `Cannot create the user of service "${formatServiceRef(ref)}"`,
      where: { host, subject: item },
      why: `It needs the name "${user.name}" and the id ${user.id}, but the host has ${conflict}`,
      fix: "Give that account another id, or exclude the host with a Placement policy",
    });
  }

  ensure(ref: ServiceRef, user: ServiceUser, item: string): Promise<void> {
    const { files, options: { hostName: host }, processes } = this.context;
    return this.#mutex.run(async () => {
      for (const step of await this.missingSteps(ref, user, item)) {
        await runStep(step, { files, processes, host, artifacts: files });
      }
    });
  }

  /** Removes a service's account, unless units of the service remain, as after an eject. Its files keep the reserved id. */
  remove(ref: ServiceRef): Promise<void> {
    const { logger, processes } = this.context;
    return this.#mutex.run(async () => {
      for (const { id, name } of await this.#accountsOf(ref)) {
        if (await this.#hasUnits(ref, [`\nUser=${name}\n`, `--user=${id}:`])) continue;
        const run = (command: string) =>
          processes.run({ argv: [command, name], timeoutMs: commandMsMax });
        const { exit, stderr } = await run("userdel");
        // Depending on login.defs(5), userdel has already removed the group.
        if (exit === 0) await run("groupdel");
        else logger.log("warning", `Cannot remove the user "${name}"`, { ...ref, why: stderr });
      }
    });
  }

  /** Whether a unit or quadlet of the service contains one of these texts. */
  async #hasUnits(ref: ServiceRef, texts: readonly string[]): Promise<boolean> {
    const { files, options: { paths: { quadlets, units } } } = this.context;
    for (const directory of quadlets ? [units, quadlets] : [units]) {
      for (const name of await files.list(directory).catch(ifMissing<string[]>([]))) {
        if (!name.startsWith(resourceName(ref, "")) || !/\.(service|container)$/.test(name)) {
          continue;
        }
        const unit = await files.readText(`${directory}/${name}`).catch(ifMissing(""));
        if (texts.some((each) => unit.includes(each))) return true;
      }
    }
    return false;
  }

  /** Reads the file instead of running `getent`, because every reconcile pass checks the account. */
  async #accountsOf(ref: ServiceRef): Promise<ServiceUser[]> {
    const text = await this.context.files.readText("/etc/passwd").catch(ifMissing(""));
    return [...text.matchAll(/^khutulun-(\d+):[^:\n]*:\1:\1:([^:\n]*):/gm)]
      .filter(([, , comment]) => comment === accountComment(ref))
      .map(([, id]) => serviceUserOf(Number(id)));
  }
}
