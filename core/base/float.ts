/**
 * Wraps a number that was written as a float.
 *
 * JavaScript cannot distinguish `1` from `1.0`, but TOSCA must (TOSCA 2.0, section 9.1.1). The YAML parser therefore
 * returns integers as `bigint` and floats as `Float`.
 */
export class Float {
  constructor(readonly value: number) {}

  /** Returns the shortest YAML text that parses back to the same float: `1.0`, `1e21`, `.inf`. */
  toString(): string {
    if (Number.isNaN(this.value)) return ".nan";
    if (!Number.isFinite(this.value)) return this.value > 0 ? ".inf" : "-.inf";
    if (Object.is(this.value, -0)) return "-0.0";
    const text = String(this.value);
    return /^-?\d+$/.test(text) ? `${text}.0` : text;
  }

  toJSON(): number | string {
    return Number.isFinite(this.value) ? this.value : this.toString();
  }
}
