import { compareStrings } from "../../base/mod.ts";
import type { ToscaFile } from "./model.ts";

/** A stack frame of the depth-first search: a file and the index of its next import. */
interface Visit {
  readonly toscaFile: ToscaFile;
  next: number;
}

/**
 * Groups files that import each other, directly or indirectly, and returns the groups in dependency order.
 *
 * Each group is sorted by file name, so the result does not depend on which file was loaded first.
 */
export function importGroups(toscaFiles: readonly ToscaFile[]): readonly (readonly ToscaFile[])[] {
  const search = new GroupSearch();
  for (const toscaFile of toscaFiles) search.from(toscaFile);
  return search.groups;
}

/** Tarjan's strongly connected components algorithm. It is iterative, because import chains can be very deep. */
class GroupSearch {
  readonly groups: ToscaFile[][] = [];
  readonly #order = new Map<ToscaFile, number>();
  /** Tarjan's low-link value: the lowest visit number that is reachable from each file. */
  readonly #low = new Map<ToscaFile, number>();
  readonly #open: ToscaFile[] = [];
  readonly #isOpen = new Set<ToscaFile>();

  from(start: ToscaFile): void {
    if (this.#order.has(start)) return;
    const stack: Visit[] = [this.#enter(start)];
    while (stack.length > 0) {
      const visit = stack[stack.length - 1];
      const target = visit.toscaFile.imports[visit.next++]?.toscaFile;
      if (!target) {
        stack.pop();
        this.#leave(visit.toscaFile, stack.at(-1)?.toscaFile);
      } else if (!this.#order.has(target)) stack.push(this.#enter(target));
      else if (this.#isOpen.has(target)) this.#lower(visit.toscaFile, this.#order.get(target)!);
    }
  }

  #enter(toscaFile: ToscaFile): Visit {
    const order = this.#order.size;
    this.#order.set(toscaFile, order);
    this.#low.set(toscaFile, order);
    this.#open.push(toscaFile);
    this.#isOpen.add(toscaFile);
    return { toscaFile, next: 0 };
  }

  #leave(toscaFile: ToscaFile, importer: ToscaFile | undefined): void {
    const low = this.#low.get(toscaFile)!;
    if (importer) this.#lower(importer, low);
    if (low < this.#order.get(toscaFile)!) return;
    const group = this.#open.splice(this.#open.lastIndexOf(toscaFile));
    for (const each of group) this.#isOpen.delete(each);
    this.groups.push(group.sort((a, b) => compareStrings(a.file, b.file)));
  }

  #lower(toscaFile: ToscaFile, order: number): void {
    if (order < this.#low.get(toscaFile)!) this.#low.set(toscaFile, order);
  }
}
