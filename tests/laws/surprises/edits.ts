/** Draws the parts of a project, and edits of a project. */
import type { Json } from "../../../core/base/mod.ts";
import type { SeededRandom } from "../../../core/sim/mod.ts";
import type { Change } from "../cases/model.ts";
import {
  type Access,
  accountNames,
  dataPaths,
  namespaceOf,
  passwordSecrets,
  type Program,
  type Project,
  siteNames,
  sitePaths,
  type Use,
} from "./model.ts";

/** All projects share these names, so that a deploy under a wrong name can keep some nodes. */
const programNames = ["web", "app", "api", "main", "worker"];
const volumeNames = ["store", "files", "state", "uploads", "index"];

/** Returns no changes if the edit does not apply to the project. */
type Edit = (editor: Editor, role: string, program: Program) => readonly Change[];

const set = (value: unknown, ...path: string[]): Change => ({ path, value: value as Json });
const remove = (...path: string[]): Change => ({ path });

export const edits = {
  "new-version": (_, role, { version = 0 }) => [set(version + 1, "programs", role, "version")],
  "replicas": (_, role, { replicas = 1 }) => [set(3 - replicas, "programs", role, "replicas")],
  "add-program": (editor) => [set(editor.newProgram(), "programs", editor.newId("p"))],
  "remove-program": ({ project }, role) =>
    Object.keys(project.programs).length > 1 ? [remove("programs", role)] : [],
  "rename-program": (editor, role) => [set(editor.programName(), "programs", role, "name")],

  "add-volume": (editor, role, program) => {
    const id = editor.newId("v");
    const volume = {
      name: editor.volumeName(),
      ...editor.random.chance(0.3) && { isSingle: true },
    };
    return editor.withOne(editor.freePaths(program), (path) => [
      set(volume, "volumes", id),
      set(path, "programs", role, "mounts", id),
    ]);
  },
  "share-volume": (editor, role, program) =>
    editor.withOne(
      editor.mountedVolumes().filter((id) => !(id in program.mounts)),
      (id) =>
        editor.withOne(
          editor.freePaths(program),
          (path) => [set(path, "programs", role, "mounts", id)],
        ),
    ),
  "remove-mount": (editor, role, { mounts }) =>
    editor.withOne(Object.keys(mounts), (id) => [remove("programs", role, "mounts", id)]),
  "rename-volume": (editor, _, { mounts }) =>
    editor.withOne(Object.keys(mounts), (id) => [set(editor.volumeName(), "volumes", id, "name")]),
  "rename-program-and-volume": (editor, role, { mounts }) =>
    editor.withOne(Object.keys(mounts), (id) => [
      set(editor.programName(), "programs", role, "name"),
      set(editor.volumeName(), "volumes", id, "name"),
    ]),
  "move-mount": (editor, role, program) =>
    editor.withOne(
      program.type === "Container" ? Object.keys(program.mounts) : [],
      (id) =>
        editor.withOne(
          editor.freePaths(program),
          (path) => [set(path, "programs", role, "mounts", id)],
        ),
    ),
  "swap-volumes": (_, role, { type, mounts }) => {
    const [one, other] = Object.keys(mounts);
    if (type !== "Container" || other === undefined) return [];
    return [
      set(mounts[other], "programs", role, "mounts", one),
      set(mounts[one], "programs", role, "mounts", other),
    ];
  },

  "add-site": (editor, role) =>
    editor.withOne(
      editor.freeSites(),
      (site) => [set(editor.accessFor(site), "programs", role, "sites", site)],
    ),
  "remove-site": (editor, role, { sites }) =>
    editor.withOne(Object.keys(sites), (site) => [remove("programs", role, "sites", site)]),
  "move-site": (editor, role, { sites }) =>
    editor.withOne(Object.keys(sites), (site) =>
      editor.withOne(editor.freeSites(), (next) => [
        remove("programs", role, "sites", site),
        set(sites[site], "programs", role, "sites", next),
      ])),
  "hand-over-site": (editor, role, { sites }) =>
    editor.withOne(Object.keys(sites), (site) =>
      editor.withOne(
        Object.keys(editor.project.programs).filter((each) => each !== role),
        (next) => [
          remove("programs", role, "sites", site),
          set(sites[site], "programs", next, "sites", site),
        ],
      )),
  "change-access": (editor, role, { sites }) =>
    editor.withOne(Object.keys(sites), (site) =>
      editor.withOne(
        ["public", "allow", "login"].filter((each) => each !== sites[site]),
        (access) => [set(access, "programs", role, "sites", site)],
      )),

  "open-or-close": ({ project }, role, { isOpen, hasAccounts }) =>
    project.format === "compose" ? [] : [
      set(!isOpen, "programs", role, "isOpen"),
      ...hasAccounts ? [remove("programs", role, "hasAccounts")] : [],
    ],
  "remove-offer": (_, role, { hasAccounts }) =>
    hasAccounts ? [remove("programs", role, "hasAccounts")] : [],
  "change-accounts": (editor, _, { hasAccounts }) =>
    hasAccounts ? [set(editor.accounts(), "accounts")] : [],
  "change-grants": ({ project: { accounts, grants } }, _, { hasAccounts }) =>
    hasAccounts ? [set(grants.length > 0 ? [] : Object.keys(accounts), "grants")] : [],
  "add-use": (editor, role) =>
    editor.withOne(
      editor.possibleUses(),
      (use) => [set(use, "programs", role, "uses", editor.newId("u"))],
    ),
  "remove-use": (editor, role, { uses }) =>
    editor.withOne(Object.keys(uses), (label) => [remove("programs", role, "uses", label)]),
} as const satisfies Record<string, Edit>;

export type EditKind = keyof typeof edits;

/** Draws changes for the project of one service, which fit the projects of the other services. */
export class Editor {
  constructor(
    readonly random: SeededRandom,
    readonly projects: Readonly<Record<string, Project>>,
    readonly service: string,
    readonly newId: (prefix: string) => string,
  ) {}

  get project(): Project {
    return this.projects[this.service];
  }

  /** Draws an edit of a random program to which it applies. Returns no changes if there is no such program. */
  draw(kind: EditKind): readonly Change[] {
    const drawn = Object.entries(this.project.programs)
      .map(([role, program]) => edits[kind](this, role, program));
    return this.withOne(drawn.filter((each) => each.length > 0), (changes) => changes);
  }

  withOne<T>(items: readonly T[], change: (item: T) => readonly Change[]): readonly Change[] {
    return items.length === 0 ? [] : change(this.random.pick(items));
  }

  newProgram(): Program {
    const isContainer = this.project.format === "compose" || this.random.chance(0.4);
    return {
      type: isContainer ? "Container" : "Process",
      name: this.programName(),
      ...this.random.chance(0.15) && { replicas: 2 },
      ...{ mounts: {}, sites: {}, uses: {} },
    };
  }

  programName(): string {
    return this.#freeName(programNames, Object.values(this.project.programs));
  }

  volumeName(): string {
    return this.#freeName(volumeNames, Object.values(this.project.volumes));
  }

  mountedVolumes(): string[] {
    return Object.values(this.project.programs).flatMap(({ mounts }) => Object.keys(mounts));
  }

  freePaths({ mounts }: Program): string[] {
    return dataPaths.filter((path) => !Object.values(mounts).includes(path));
  }

  /** Returns the addresses that no project has. An address that overlaps a site is repeated, so that it is drawn more often. */
  freeSites(): string[] {
    const taken = Object.values(this.projects)
      .flatMap(({ programs }) =>
        Object.values(programs).flatMap(({ sites }) => Object.keys(sites))
      );
    return siteNames[namespaceOf(this.service)]
      .flatMap((name) => sitePaths.map((path) => `${name}${path}`))
      .filter((site) => !taken.includes(site))
      .flatMap((site) => {
        const overlaps = taken.some((each) => each.startsWith(site) || site.startsWith(each));
        return Array<string>(overlaps ? 8 : site.includes("/") ? 1 : 3).fill(site);
      });
  }

  accessFor(site: string): Access {
    const isRestricted = this.random.chance(site.includes("/") ? 0.7 : 0.2);
    return isRestricted ? this.random.pick(["allow", "login"] as const) : "public";
  }

  /** An account usually keeps its password. */
  accounts(): Record<string, string> {
    const { random, project: { accounts } } = this;
    const names = new Set([random.pick(accountNames), random.pick(accountNames)]);
    return Object.fromEntries([...names].map((name) => [
      name,
      name in accounts && random.chance(0.8) ? accounts[name] : random.pick(passwordSecrets),
    ]));
  }

  /** Returns the accounts and the open nodes of the services that are deployed before this service. */
  possibleUses(): Use[] {
    const names = Object.keys(this.projects);
    const isForeign = namespaceOf(this.service) !== "default";
    return names.slice(0, names.indexOf(this.service))
      .filter((each) => namespaceOf(each) === "default")
      .flatMap((service) => {
        const { programs, accounts, grants } = this.projects[service];
        const offered = Object.keys(accounts).filter((each) => !isForeign || grants.includes(each));
        return Object.values(programs).flatMap(({ name, isOpen, hasAccounts }): Use[] => [
          ...hasAccounts ? offered.map((account) => ({ service, account })) : [],
          ...isOpen && !isForeign && this.project.format === "tosca"
            ? [{ service, node: name }]
            : [],
        ]);
      });
  }

  #freeName(names: readonly string[], named: readonly { readonly name: string }[]): string {
    const free = names.filter((name) => !named.some((each) => each.name === name));
    return free.length > 0 ? this.random.pick(free) : this.newId(names[0]);
  }
}
