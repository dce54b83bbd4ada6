import { Json, Step } from "../../plugin-pdk/assemblyscript/mod";

/** A planned change to a unit file: a write, or a removal if `text` is `null`. */
export class UnitFileChange {
  constructor(
    readonly key: string,
    readonly why: string,
    private readonly needs: string[],
    private readonly owns: string[] = [],
    private readonly text: string | null = null,
  ) {}

  /** Completes the step with the write or the removal. */
  change(step: Step, path: string): void {
    step.needingAll(this.needs);
    for (let i = 0; i < this.owns.length; i++) step.owning(this.owns[i]);
    const text = this.text;
    if (text === null) step.remove(path);
    else step.write(path, "0644", text);
  }

  toJson(): Json {
    const json = Json.object().setText("key", this.key).setText("why", this.why)
      .set("needs", Json.texts(this.needs)).set("owns", Json.texts(this.owns));
    const text = this.text;
    return text === null ? json : json.setText("text", text);
  }
}
