/** Builds a unit file by adding lines to its sections. Sections keep the order in which they were first added. */
export class Sections {
  private readonly names: string[] = [];
  private readonly lines: string[][] = [];

  /** @param text The initial unit text, which may be empty. */
  constructor(text: string) {
    const lines = text.split("\n");
    let name = "";
    for (let i = 0; i < lines.length; i++) {
      if (lines[i].startsWith("[")) name = lines[i];
      else if (lines[i].length > 0) this.add(name, [lines[i]]);
    }
  }

  /** Appends lines to a section. A missing section is created only if there are lines to add. */
  add(name: string, lines: string[]): void {
    if (lines.length == 0) return;
    let at = this.names.indexOf(name);
    if (at < 0) {
      at = this.names.push(name) - 1;
      this.lines.push([]);
    }
    this.lines[at] = this.lines[at].concat(lines);
  }

  toString(): string {
    const parts: string[] = [];
    for (let i = 0; i < this.names.length; i++) {
      parts.push(`${this.names[i]}\n${this.lines[i].join("\n")}\n`);
    }
    return parts.join("\n");
  }
}
