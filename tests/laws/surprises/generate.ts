/** Generates a case from a seed: two or three services, a spare project, and two to four steps. */
import { SeededRandom } from "../../../core/sim/mod.ts";
import { withChanges } from "../cases/changes.ts";
import type { Change } from "../cases/model.ts";
import { type EditKind, Editor } from "./edits.ts";
import {
  type Action,
  type ClusterCase,
  frontName,
  isFront,
  otherNamespace,
  type Pause,
  type Project,
  secondFrontName,
  type Step,
} from "./model.ts";

const spareName = "spare";
const stepsMax = 4;

const editWeights: Readonly<Record<EditKind, number>> = {
  ...{ "new-version": 1, "replicas": 1, "add-program": 1, "remove-program": 3 },
  ...{ "rename-program": 4, "add-volume": 1, "share-volume": 1, "remove-mount": 2 },
  ...{ "rename-volume": 2, "move-mount": 6, "swap-volumes": 6, "add-site": 3, "remove-site": 3 },
  ...{ "move-site": 4, "hand-over-site": 2, "change-access": 3, "open-or-close": 2 },
  ...{ "remove-offer": 1, "change-accounts": 3, "change-grants": 3, "add-use": 1, "remove-use": 1 },
  "rename-program-and-volume": 2,
};

/** After a deletion, only names connect a service with its data, so renames are more frequent. */
const editWeightsAfterDeletion: typeof editWeights = {
  ...editWeights,
  ...{ "rename-program": 20, "rename-volume": 20, "rename-program-and-volume": 60 },
};

const verbWeights: Readonly<Record<Exclude<Action["verb"], "forget-address">, number>> = {
  ...{ deploy: 12, replace: 2, update: 6, scale: 1, delete: 4, rollback: 6, none: 1 },
  ...{ drain: 1, secret: 2 },
};

export function generateClusterCase(seed: number): ClusterCase {
  return new Generator(new SeededRandom(`surprises/${seed}`)).generate();
}

class Generator {
  /** The files of each project after the steps so far. */
  #projects: Record<string, Project> = {};
  /** The services that are deployed after the steps so far. */
  readonly #deployed = new Set<string>();
  /** The services that have an earlier request. */
  readonly #changed = new Set<string>();
  #ids = 0;

  constructor(readonly random: SeededRandom) {}

  generate(): ClusterCase {
    const { random } = this;
    const names = ["base", "shop", ...random.chance(0.4) ? ["blog"] : []];
    if (random.chance(0.2)) names.push(`${otherNamespace}/${names.pop()}`);
    const hasServer = random.chance(0.7);
    names.forEach((name, at) => this.#addProject(name, hasServer && at === 0));
    const services = this.#projects;
    this.#addProject(spareName, false);
    const spares = { [spareName]: this.#projects[spareName] };
    for (const name of names) this.#deployed.add(name);
    const hasSecondFront = random.chance(0.08);
    const steps: Step[] = [];
    const count = random.integer(2, stepsMax);
    while (steps.length < count) {
      const step = random.chance(hasSecondFront ? 0.3 : 0.03)
        ? this.#frontStep(hasSecondFront)
        : this.#serviceStep();
      if (step === undefined) continue;
      steps.push(step);
      const isDeleted = step.action.verb === "delete" && !isFront(step.service);
      if (isDeleted && steps.length < stepsMax && random.chance(0.7)) {
        steps.push(this.#serviceStep(step.service)!);
      }
    }
    return { law: "surprises", services, spares, ...hasSecondFront && { hasSecondFront }, steps };
  }

  #editor(service: string): Editor {
    return new Editor(this.random, this.#projects, service, (prefix) => `${prefix}${++this.#ids}`);
  }

  #apply(service: string, changes: readonly Change[]): void {
    this.#projects = {
      ...this.#projects,
      [service]: withChanges(this.#projects[service], changes),
    };
  }

  /** Builds a project with the edits that add a part. */
  #addProject(service: string, isServer: boolean): void {
    const { random } = this;
    const format = isServer || random.chance(0.55) ? "tosca" : "compose";
    const empty: Project = { format, programs: {}, volumes: {}, accounts: {}, grants: [] };
    this.#projects = { ...this.#projects, [service]: empty };
    const accounts = isServer ? this.#editor(service).accounts() : {};
    const programs = Array.from({ length: random.chance(0.3) ? 2 : 1 }, () => `p${++this.#ids}`);
    for (const [at, role] of programs.entries()) {
      const serves = isServer && at === 0 && { isOpen: true, hasAccounts: true };
      const value = { ...this.#editor(service).newProgram(), ...serves };
      this.#apply(service, [{ path: ["programs", role], value }]);
    }
    this.#apply(service, [
      { path: ["accounts"], value: accounts },
      { path: ["grants"], value: random.chance(0.7) ? Object.keys(accounts) : [] },
    ]);
    const additions: readonly (readonly [EditKind, number])[] = [
      ["add-volume", 0.7],
      ["add-volume", 0.3],
      ["share-volume", 0.2],
      ["add-site", 0.8],
      ["add-site", 0.4],
      ["add-use", service === spareName ? 0 : 0.85],
      ["add-use", service === spareName ? 0 : 0.15],
    ];
    for (const [kind, probability] of additions) {
      if (random.chance(probability)) this.#apply(service, this.#editor(service).draw(kind));
    }
  }

  #frontStep(hasSecondFront: boolean): Step {
    const { random } = this;
    const service = hasSecondFront && random.chance(0.5) ? secondFrontName : frontName;
    return random.pick<Step>([
      { service, action: this.#replacement(service) },
      { service, action: this.#replacement(service) },
      { service, action: this.#replacement(service) },
      { service, action: { verb: "delete" } },
      { service, action: { verb: "forget-address" } },
      { service, action: { verb: "forget-address" } },
      { service, action: { verb: "none" }, pause: { verb: "stop" } },
    ]);
  }

  /** The sites of a deployed project usually conflict with their copies, so the spare project is more frequent. */
  #replacement(service: string): Action {
    const others = Object.keys(this.#projects).filter((each) => each !== service);
    return {
      verb: "replace",
      from: this.random.chance(0.7) ? spareName : this.random.pick(others),
    };
  }

  /** Returns `undefined` if the drawn action does not apply. */
  #serviceStep(
    service = this.random.pick(Object.keys(this.#projects).filter((each) => each !== spareName)),
  ): Step | undefined {
    const { random } = this;
    const isDeployed = this.#deployed.has(service);
    const verb = isDeployed ? this.#weighted(verbWeights) : "deploy";
    const mayPause = isDeployed && ["deploy", "update", "rollback", "delete"].includes(verb);
    const pause = verb === "none" || mayPause && random.chance(0.12)
      ? this.#pause(service)
      : undefined;
    const action = this.#action(service, verb);
    if (action === undefined) return undefined;
    if (["deploy", "replace", "update", "scale"].includes(verb) && isDeployed) {
      this.#changed.add(service);
    }
    if (verb === "delete") [this.#deployed, this.#changed].forEach((each) => each.delete(service));
    else this.#deployed.add(service);
    return { service, action, ...pause && { pause } };
  }

  #pause(service: string): Pause {
    const [role, { replicas = 1 }] = this.random.pick(
      Object.entries(this.#projects[service].programs),
    );
    return this.random.chance(0.5)
      ? { verb: "stop" }
      : { verb: "scale", role, replicas: this.random.integer(0, replicas - 1) };
  }

  #action(service: string, verb: Action["verb"]): Action | undefined {
    const { random } = this;
    const { programs, accounts } = this.#projects[service];
    const hasAccounts = Object.values(programs).some((each) => each.hasAccounts);
    switch (verb) {
      case "deploy":
        return this.#edit(service);
      case "replace":
        return this.#replacement(service);
      case "update":
        return hasAccounts ? { verb, accounts: this.#editor(service).accounts() } : undefined;
      case "scale": {
        const [role, { replicas = 1 }] = random.pick(Object.entries(programs));
        return { verb, role, replicas: 3 - replicas };
      }
      case "rollback":
        return this.#changed.has(service) ? { verb } : undefined;
      case "secret":
        return hasAccounts ? { verb, name: random.pick(Object.values(accounts)) } : undefined;
      default:
        return { verb };
    }
  }

  /** Some deploys have two edits. */
  #edit(service: string): Action {
    const kinds: EditKind[] = [];
    const changes: Change[] = [];
    const count = this.random.chance(0.25) ? 2 : 1;
    while (kinds.length < count) {
      const kind = this.#weighted(
        this.#deployed.has(service) ? editWeights : editWeightsAfterDeletion,
      );
      const drawn = this.#editor(service).draw(kind);
      if (drawn.length === 0) continue;
      this.#apply(service, drawn);
      kinds.push(kind);
      changes.push(...drawn);
    }
    return { verb: "deploy", edit: kinds.join(", "), changes };
  }

  #weighted<Key extends string>(weights: Readonly<Record<Key, number>>): Key {
    const entries = Object.entries<number>(weights);
    return this.random.pick(
      entries.flatMap(([key, weight]) => Array<Key>(weight).fill(key as Key)),
    );
  }
}
