/** Checks the builds of source folders: when they run, which programs wait for them, and which folders they leave. */
import { stableJson } from "../../../core/base/mod.ts";
import type { Nodes } from "../cases/model.ts";
import { folderOf, idsOf, replicasOf, sourcesOf } from "../cases/queries.ts";
import { sourceFiles, sourceProperties } from "../project/source_folder.ts";
import { type BuildEvent, type BuiltFolder, sharedStorage } from "../world.ts";
import type { Difference } from "./declared.ts";
import type { Service } from "./service.ts";
import { type Law, Violation } from "./session.ts";

/** The inputs of each command of a source folder. A command must not run twice with the same inputs. */
type Inputs = Readonly<Record<"install" | "build", string>>;

export class Builds {
  /** The inputs of the service's successful versions. */
  readonly #built = new Set<string>();
  /** The inputs of all releases of the service, including those of failed versions. */
  readonly #releases = new Set<string>();
  readonly #checked = new Set<string>();

  constructor(private readonly service: Service) {}

  /**
   * Checks the events since the last call, and then the folders.
   *
   * @param after The version that was deployed meanwhile. Without a deploy, nothing may be built.
   * @param before The version that `after` has replaced.
   */
  async check(law: Law, after: Nodes = {}, before: Nodes = {}): Promise<void> {
    if (!this.#hasFolders()) return;
    const folders = idsOf(after, "SourceFolder");
    for (const id of folders) this.#releases.add(this.#inputsOf(after, id).build);
    const events = await this.#newEvents();
    const [found] = [...faultsIn(events), ...this.#needlessRuns(events, after)];
    if (found) throw new Violation(law, found.kind, found.detail);
    for (const id of folders) this.#checkStops(events, id, before, after);
    if (!Object.values(after).some(({ isBroken }) => isBroken)) {
      folders.flatMap((id) => Object.values(this.#inputsOf(after, id)))
        .forEach((each) => this.#built.add(each));
    }
    await this.#checkFolders(law);
  }

  /** A deleted service has no folders, and its next deploy builds again. */
  async checkPurge(): Promise<void> {
    if (!this.#hasFolders()) return;
    await this.check("operations");
    this.#built.clear();
    this.#releases.clear();
    await this.#checkFolders("operations");
  }

  /** Whether any version of the case has a source folder. Other cases skip the checks, which take time in the lab. */
  #hasFolders(): boolean {
    return JSON.stringify(this.service.generated).includes('"SourceFolder"');
  }

  #inputsOf(nodes: Nodes, id: string): Inputs {
    const { source, lock } = sourceFiles(id, nodes[id]);
    const { build, ...others } = sourceProperties(nodes, id, this.service.generated.packaging);
    return {
      install: stableJson([lock, others]),
      build: stableJson([lock, others, source, build ?? ""]),
    };
  }

  async #newEvents(): Promise<BuildEvent[]> {
    const all = await this.service.session.world.buildEvents();
    const events = all.filter((each) => !this.#checked.has(stableJson({ ...each })));
    for (const each of events) this.#checked.add(stableJson({ ...each }));
    return events;
  }

  /** The hosts of a case have one platform, so new inputs need one run. A failed command is retried. */
  #needlessRuns(events: readonly BuildEvent[], after: Nodes): Difference[] {
    return (["install", "build"] as const).flatMap((step) =>
      [...Map.groupBy(events.filter(({ kind }) => kind === step), ({ role }) => role)]
        .flatMap(([id, runs]) => {
          const isNew = id in after && !this.#built.has(this.#inputsOf(after, id)[step]);
          const isRetried = after[id]?.isBroken &&
            (step === "build" || !after[id].properties.build);
          if (isNew && (runs.length === 1 || isRetried)) return [];
          const how = isNew ? "more than once" : "with unchanged inputs";
          const hosts = runs.map(({ host }) => host).join(", ");
          return [{
            kind: `${step} ${how}`,
            detail: `the ${step} of ${id} has run ${how}, on ${hosts}`,
          }];
        })
    );
  }

  /** A process that gets another release keeps its replicas until the last command has ended, or for good if a command fails. */
  #checkStops(events: readonly BuildEvent[], id: string, before: Nodes, after: Nodes): void {
    const ends = events.filter(({ kind, role }) => kind === "built" && role === id);
    const builtAtMs = after[id].isBroken ? Infinity : Math.max(...ends.map(({ atMs }) => atMs));
    const users = sourcesOf(after, id).filter((user) => {
      if (!(user in before) || replicasOf(after, user) < replicasOf(before, user)) return false;
      const old = folderOf(before, user);
      return !old || this.#inputsOf(before, old).build !== this.#inputsOf(after, id).build;
    });
    const early = events.find(({ kind, role, atMs }) =>
      kind === "stop" && users.includes(role) && atMs < builtAtMs
    );
    if (early === undefined) return;
    throw new Violation(
      "makeBeforeBreak",
      "stop before build",
      `${early.role} has stopped on ${early.host} before ${id} was built`,
    );
  }

  async #checkFolders(law: Law): Promise<void> {
    const { service } = this;
    const excess = async (): Promise<Difference[]> =>
      excessFolders(
        await service.session.world.builtFolders(),
        service.current,
        this.#releases.size,
      );
    if ((await excess()).length > 0) await service.until(law, excess);
  }
}

function faultsIn(events: readonly BuildEvent[]): Difference[] {
  return events.flatMap(({ kind, role, host, uid, why }) => [
    ...kind === "incomplete"
      ? [{
        kind: "incomplete folder",
        detail: `${role} on ${host} lacks a part of its folder: ${why}`,
      }]
      : [],
    ...uid === 0 ? [{ kind: "root build", detail: `${role} was built as root on ${host}` }] : [],
  ]);
}

/**
 * A host keeps one release of each source folder, their dependencies, and the dependencies of its last build. Shared storage keeps
 * one copy of each release in the service's history.
 */
export function excessFolders(
  folders: readonly BuiltFolder[],
  nodes: Nodes,
  releaseCount: number,
): Difference[] {
  const sources = idsOf(nodes, "SourceFolder").map((id) => nodes[id]);
  const installs = sources.filter(({ properties }) => "install" in properties);
  const limits: Readonly<Record<string, number>> = {
    release: sources.length,
    dependencies: installs.length + Math.min(1, sources.length),
    image: releaseCount,
  };
  const groups = Map.groupBy(folders, ({ host, name }) => `${host} ${name.split(/[-_]/)[0]}`);
  return [...groups.values()].flatMap((all) => {
    const [{ host, name }] = all;
    const limit = limits[name.split(/[-_]/)[0]] ?? 0;
    return all.length <= limit ? [] : [{
      kind: host === sharedStorage ? "stored folders" : "local folders",
      detail: `${host} has more than ${limit} folders: ${all.map((each) => each.name).join(", ")}`,
    }];
  });
}
