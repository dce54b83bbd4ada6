/** The services of a case on a world: their files, their first deploys, and the removal of an earlier case's services. */
import { hosts } from "../cases/queries.ts";
import type { Difference } from "../checks/declared.ts";
import { type Session, Violation } from "../checks/session.ts";
import type { Entry } from "./impact.ts";
import {
  type ClusterCase,
  frontName,
  isFront,
  loginSecret,
  otherNamespace,
  passwordSecrets,
  type Project,
  secondFrontName,
} from "./model.ts";
import { projectFiles } from "./project_files.ts";
import {
  addressOf,
  describeSnapshot,
  replicasIn,
  type Snapshot,
  takeSnapshot,
} from "./snapshot.ts";

const pollMs = 500;
/** After a command, a client may still restart, and the front may still reload. */
const settleMs = 30_000;

/** The user `ann` with the password `secret`. */
const logins = "ann:$5$laws$5GwGCmiCVKlsySqfU/tFqb.HuskA2TC8rA8Gvl1ie7/\n";

/** Each front runs on one host, because a lab's proxies take most of its time. */
const frontHosts: Readonly<Record<string, string>> = {
  [frontName]: hosts[0],
  [secondFrontName]: hosts[1],
};

export class Cluster {
  /** The files in each folder. */
  readonly projects: Record<string, Project>;
  /** The last settled snapshot. */
  seen: Snapshot = { replicas: [] };
  /** The earlier settled snapshots. */
  readonly history: Snapshot[] = [];
  /** The harms in the plans of the earlier steps. */
  announced: readonly Entry[] = [];
  /** The services whose deploy reports that they have no access to a server or an account. */
  cutOff = new Set<string>();
  /** The services that have had a TOSCA template. A deletion sets their data aside, but keeps the volumes of a compose project. */
  readonly templated = new Set<string>();

  constructor(readonly session: Session, readonly generated: ClusterCase) {
    this.projects = { ...generated.services, ...generated.spares };
  }

  /** Writes the files of a project, and returns the command that deploys them as `service`. */
  async deployCommand(service: string, project = service): Promise<string[]> {
    const folder = project.replace("/", "-");
    if (this.projects[project].format === "tosca") this.templated.add(service);
    const files = projectFiles(this.projects[project], service);
    await this.session.writeFolder(folder, files);
    return ["service", "deploy", service, `${folder}/${Object.keys(files)[0]}`];
  }

  /** Only the first front has a floating address. */
  frontCommand(service: string, hasAddress = service === frontName): string[] {
    const { address, template } = this.session.world.front;
    const labels = `labels={front: [${frontHosts[service]}]}`;
    const more = hasAddress && address ? ["-i", `address=${address}`] : [];
    return ["service", "deploy", service, template, "-i", labels, ...more];
  }

  /** Deploys the case's services, and waits until all their sites and connections work. */
  async start(): Promise<void> {
    const { session, generated: { services, hasSecondFront } } = this;
    await this.#removeEarlierServices();
    await this.#prepare();
    if (hasSecondFront) {
      this.markForRemoval(secondFrontName);
      await session.succeed(this.frontCommand(secondFrontName));
    }
    for (const service of Object.keys(services)) {
      this.markForRemoval(service);
      // A service may have a public site below a restricted site of an earlier service.
      await session.succeed([...await this.deployCommand(service), "--confirm"], "declared");
    }
    await this.settle((seen) =>
      Object.entries(services).flatMap(([service, project]) => missingParts(seen, service, project))
        .map((detail) => ({ kind: "first deploy", detail }))
    );
  }

  /** Waits until `find` returns no difference for two equal snapshots, with the world's quiet time in between. */
  async settle(find: (seen: Snapshot) => Difference[] | Promise<Difference[]>): Promise<void> {
    const { world } = this.session;
    const deadlineMs = world.nowMs() + settleMs;
    let matched: string | undefined;
    while (true) {
      const seen = await takeSnapshot(world);
      const text = describeSnapshot(seen).join("\n");
      const found = await find(seen);
      if (found.length === 0 && text === matched) {
        this.history.push(seen);
        this.seen = seen;
        return;
      }
      if (world.nowMs() > deadlineMs && (found.length > 0 || matched !== undefined)) {
        const details = new Set(found.map(({ detail }) => detail));
        const indented = (snapshot: Snapshot): string[] =>
          describeSnapshot(snapshot).map((line) => `  ${line}`);
        const lines = [...details, "Before:", ...indented(this.seen), "Now:", ...indented(seen)];
        throw new Violation("surprises", found[0]?.kind ?? "unsettled", lines.join("\n"));
      }
      matched = found.length === 0 ? text : undefined;
      await world.sleep(matched === undefined ? pollMs : world.quietMs);
    }
  }

  /** A world keeps its labels, its secrets and its front from one case to the next. */
  async #prepare(): Promise<void> {
    const { session } = this;
    const { front, prepared } = session.world;
    const passwords = Object.fromEntries(passwordSecrets.map((name) => [name, `first-${name}`]));
    await session.writeFolder("common", { ...passwords, other: "other", [loginSecret]: logins });
    await session.writeFolder("front", front.files);
    const commands = [
      ...Object.values(frontHosts).map((host) => ["host", "label", host, `front=${host}`]),
      ...[...passwordSecrets, loginSecret].map((name) => secretCommand(name)),
      [...secretCommand(loginSecret), "--namespace", otherNamespace],
      // A server's files may be deployed there. A different value shows if a client gets the wrong secret.
      ...passwordSecrets.map((
        name,
      ) => [...secretCommand(name, "other"), "--namespace", otherNamespace]),
      this.frontCommand(frontName),
    ];
    for (const args of commands) {
      if (prepared.has(args.join(" "))) session.record(args);
      else await session.succeed(args);
      prepared.add(args.join(" "));
    }
  }

  /** Makes the next case remove a service or a front with all its data. */
  markForRemoval(service: string): void {
    const { prepared } = this.session.world;
    prepared.add(`service ${service}`);
    if (isFront(service)) prepared.delete(this.frontCommand(service).join(" "));
  }

  /** Makes the next case restore a secret. */
  markSecretChanged(name: string): void {
    this.session.world.prepared.delete(secretCommand(name).join(" "));
  }

  async #removeEarlierServices(): Promise<void> {
    const { world } = this.session;
    const keys = [...world.prepared].filter((key) => /^service \S+$/.test(key));
    await Promise.all(keys.map(async (key) => {
      const [, service] = key.split(" ");
      const deleted = await world.khutulun([
        "service",
        "delete",
        service,
        "--volumes",
        "--confirm",
      ]);
      if (deleted.code !== 0) {
        await world.khutulun(["data", "purge", service, "--volumes", "--confirm"]);
      }
      world.prepared.delete(key);
    }));
    if (keys.length > 0) await this.settle(leftPrograms);
    this.history.length = 0;
  }
}

function secretCommand(name: string, file = name): string[] {
  return ["secret", "set", name, "--file", `common/${file}`];
}

function leftPrograms({ replicas }: Snapshot): Difference[] {
  return replicas.map(({ unit }) => ({ kind: "purge", detail: `${unit} has survived its purge` }));
}

function missingParts(seen: Snapshot, service: string, { programs }: Project): string[] {
  return Object.entries(programs).flatMap(([role, { name, sites }]) => {
    const replicas = replicasIn(seen, service).filter((each) => each.role === role);
    return [
      ...replicas.length === 0 ? [`${name} of ${service} does not run`] : [],
      ...replicas.flatMap(({ peers }) => Object.values(peers).flat())
        .filter((answer) => answer.startsWith("!")).map((answer) => `${name} gets ${answer}`),
      ...Object.keys(sites).filter((site) => {
        const { status, body } = seen.sites?.[addressOf(site)] ?? {};
        return !body?.startsWith(`${role} `) || (status === 200) !== (sites[site] === "public");
      }).map((site) => `${site} is not served as declared`),
    ];
  });
}
