import { Json } from "./json";

/** One line of `khutulun doctor`. */
export class Finding {
  readonly json: Json = Json.object();

  /** `status` is `ok`, `warning`, `failed` or `skipped`. */
  constructor(check: string, status: string, message: string, fix: string = "") {
    this.json.setText("check", check).setText("status", status).setText("message", message);
    if (fix.length > 0) this.json.setText("fix", fix);
  }
}
