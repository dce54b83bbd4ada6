/** The `doctor` checks that workloads and other users cannot reach the control plane or the files of other services. */
import { formatServiceRef, message, shellQuote, suggest, toProblem } from "../../../../base/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import { FileError, type FileInfo, type Files, ifMissing } from "../../../../ports/mod.ts";
import { skipDamaged } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import { isSandboxed } from "../../../services/users/run_as.ts";
import { hasDynamicUser, userOf } from "../../security/trust/workload_users.ts";
import { failed, ok, problemMessage, warning } from "../../../services/overview/finding.ts";

export type AccessParts = Pick<EngineContext, "files" | "options" | "own" | "stateFiles">;

interface LocalItem {
  readonly service: string;
  readonly item: Item;
}

/** A finding names at most this many paths or instances. */
const namesMax = 10;

const groupOrOthersEnter = 0o011;
const groupOrOthersRead = 0o044;
const othersEnter = 0o001;

export async function examineAccess(parts: AccessParts): Promise<DoctorFinding[]> {
  const checks = [
    examineKeys,
    examineSocket,
    examineState,
    examineData,
    examineSecrets,
    examineUsers,
  ];
  const findings: DoctorFinding[] = [];
  for (const check of checks) {
    // A failing disk must not hide the other findings.
    findings.push(...[await check(parts).catch(unchecked)].flat());
  }
  return findings;
}

function unchecked(error: unknown): DoctorFinding {
  const found = toProblem(error, "check the access of other users");
  const fix = error instanceof FileError ? undefined : found.fix;
  return warning(
    "access",
    problemMessage(found),
    fix ?? "Check the host's disks, and the permissions of the path",
  );
}

async function examineKeys(parts: AccessParts): Promise<DoctorFinding> {
  const { own } = parts.options;
  const open = await openDirectories(parts, [`${own}/trust`, `${own}/trust.before`]);
  const check = "access: keys";
  if (open.length === 0) return ok(check, "Only the agent's user can read the keys");
  const fix = message(
    `${closeCommand(parts, open)}. If a key may have been read: `,
    suggest("cluster authority rotate"),
  );
  return failed(check, `Other users can enter ${list(open)}`, fix);
}

async function examineSocket(parts: AccessParts): Promise<DoctorFinding> {
  const { runtime } = parts.options.paths;
  // An agent with `--root` uses the second directory.
  const open = await openDirectories(parts, [`${runtime}/api`, `${runtime}/khutulun`]);
  const check = "access: socket";
  if (open.length === 0) return ok(check, "Only the agent's user can use the API socket");
  const message = `Other users can enter ${list(open)}, which contains the API socket`;
  return failed(check, message, closeCommand(parts, open));
}

async function examineState(parts: AccessParts): Promise<DoctorFinding> {
  const { options: { state }, stateFiles } = parts;
  const check = "access: state";
  if (!await canOthersEnter({ ...parts, files: stateFiles }, state)) {
    return ok(check, "Only the agent's user can enter the state directory");
  }
  const isOwn = (await stateFiles.stat(state))?.uid === parts.options.facts.uid;
  const fix = isOwn
    ? closeCommand(parts, [state])
    : "The directory belongs to another user: mount it below a directory with mode 700";
  return failed(check, `Other users can enter "${state}"`, fix);
}

/** Checks the default directories. A directory with a `path` or a `source` may be on a mount that hangs. */
async function examineData(parts: AccessParts): Promise<DoctorFinding> {
  const { files, options: { paths: { data } } } = parts;
  const check = "access: data";
  const open: string[] = [];
  const isReachable = await canOthersEnter(parts, data);
  if (isReachable && ((await files.stat(await files.realPath(data)))!.mode & othersEnter) !== 0) {
    const fix = "Install the package acl, use no DynamicUser, and restart the agent";
    return warning(check, `Every user can open known paths in "${data}"`, fix);
  }
  const items = isReachable ? await localItems(parts) : [];
  // The sandbox hides the data of other services, and `examineUsers` reports root.
  const readers = items.filter(({ item }) =>
    isHostProcess(item) && userOf(item) !== undefined && !isSandboxed(item)
  );
  for (const { service, item: { id, name, properties, types } } of items) {
    if (readers.every((each) => each.service === service)) continue;
    if (!types.includes("org.khutulun:1.0::Directory")) continue;
    if (properties.path !== undefined || properties.source !== undefined) continue;
    const { mode = 0 } = await files.stat(`${data}/${name}`) ?? {};
    if (mode & othersEnter) open.push(`${service}/${id}`);
  }
  if (open.length === 0) return ok(check, `Services cannot enter each other's data in "${data}"`);
  const services = [...new Set(readers.map(({ service }) => service))];
  return warning(
    check,
    `Processes without a sandbox can enter ${list(open)}`,
    `Import org.khutulun:1.1 in ${
      list(services)
    }, or give each Directory an owner and the mode "0750"`,
  );
}

/** Checks the secret files of running instances, the copies for the next boot, and the files with variables. */
async function examineSecrets(parts: AccessParts): Promise<DoctorFinding> {
  const { files, options: { own, paths: { runtime, units } } } = parts;
  const directories = (await pathsIn(files, `${runtime}/secrets`)).concat(units);
  const open = await openDirectories(parts, [`${own}/boot`]);
  for (const directory of await openDirectories(parts, directories)) {
    for (const path of await pathsIn(files, directory)) {
      if (directory === units && !/\/khutulun\.[^/]+\.env$/.test(path)) continue;
      if (((await files.stat(path))?.mode ?? 0) & groupOrOthersRead) open.push(path);
    }
  }
  const check = "access: secrets";
  if (open.length === 0) return ok(check, "Other users cannot read secrets or variables");
  const fix = `chmod go= ${open.map(shellQuote).join(" ")}; then replace the secrets`;
  return failed(check, `Other users can read ${list(open)}`, fix);
}

/** Names the processes that run as root, and the users that several services share. */
async function examineUsers(parts: AccessParts): Promise<DoctorFinding[]> {
  const check = "access: users";
  if (parts.options.mode === "user") {
    const message = "In user mode, processes run as the agent's user, and can control the cluster";
    const fix = "To isolate services from each other, run the agent as root";
    return [{ check, status: "skipped", message, fix }];
  }
  const asRoot: string[] = [];
  const servicesByUser = new Map<string, Set<string>>();
  for (const { item, service } of await localItems(parts)) {
    if (!isHostProcess(item) || hasDynamicUser(item)) continue;
    const user = userOf(item);
    if (user === undefined) asRoot.push(`${service}/${item.id}`);
    else servicesByUser.set(user, (servicesByUser.get(user) ?? new Set<string>()).add(service));
  }
  const fix = 'Import org.khutulun:1.1 in their templates, remove "user", and deploy them';
  const findings = [...servicesByUser].filter(([, services]) => services.size > 1).map((
    [user, services],
  ) =>
    warning(
      check,
      `Services ${
        list([...services])
      } share user "${user}", and can read each other's secrets and data`,
      fix,
    )
  );
  if (asRoot.length > 0) {
    const message = `These programs run as root, and can control the cluster: ${list(asRoot)}`;
    findings.unshift(warning(check, message, fix));
  }
  if (findings.length > 0) return findings;
  return [ok(check, "No process runs as root, and no services share a user")];
}

/** Whether an item is a process that does not run inside another instance. */
function isHostProcess({ relations, types }: Item): boolean {
  return types.includes("org.khutulun:1.0::Process") &&
    !relations.some(({ requirement, side }) => side === "source" && requirement === "inside");
}

async function localItems({ own }: AccessParts): Promise<LocalItem[]> {
  const found: LocalItem[] = [];
  for (const ref of await own.ledger.services()) {
    const applied = await own.placements(ref).read().catch(skipDamaged);
    for (const each of applied?.items ?? []) {
      const item = each.item as unknown as Item;
      if (item.want !== "absent") found.push({ service: formatServiceRef(ref), item });
    }
  }
  return found;
}

async function openDirectories(parts: AccessParts, paths: readonly string[]): Promise<string[]> {
  const open: string[] = [];
  for (const path of paths) if (await canOthersEnter(parts, path)) open.push(path);
  return open;
}

/** Whether a directory exists, and neither it nor an ancestor is private to root or the agent's user. The group bits cover ACLs too. */
async function canOthersEnter({ files, options }: AccessParts, path: string): Promise<boolean> {
  if (await files.stat(path) === undefined) return false;
  const isPrivate = (info: FileInfo | undefined): boolean =>
    info !== undefined && [0, options.facts.uid].includes(info.uid) &&
    (info.mode & groupOrOthersEnter) === 0;
  for (let at = await files.realPath(path); at !== ""; at = at.slice(0, at.lastIndexOf("/"))) {
    if (isPrivate(await files.stat(at))) return false;
  }
  return true;
}

async function pathsIn(files: Files, directory: string): Promise<string[]> {
  return (await files.list(directory).catch(ifMissing([]))).map((name) => `${directory}/${name}`);
}

function closeCommand({ options }: AccessParts, paths: readonly string[]): string {
  const words = paths.map(shellQuote).join(" ");
  return `chown ${options.facts.uid ?? 0} ${words} && chmod 700 ${words}`;
}

function list(names: readonly string[]): string {
  const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : "";
  return names.slice(0, namesMax).map((name) => `"${name}"`).join(", ") + more;
}
