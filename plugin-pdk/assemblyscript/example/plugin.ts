import { Answer, Item, ItemPlugin, pending, Plan, ready, SeenHost } from "./pdk/mod";

class Seen {
  constructor(
    readonly path: string,
    /** Empty if the directory does not exist. */
    readonly mode: string,
  ) {}
}

class Folder extends ItemPlugin<Seen> {
  look(host: SeenHost, item: Item): Seen {
    const path = `${host.data}/${item.name}`;
    return new Seen(path, host.exec(["stat", "-c", "%a", "--", path]).stdout.trim());
  }

  tell(item: Item, seen: Seen): Answer {
    return seen.mode == "" ? pending("It is not there") : ready([`directory:${seen.path}`]);
  }

  make(item: Item, seen: Seen, plan: Plan): void {
    const path = seen.path;
    const mode = item.properties.textOr("mode", "755");
    if (seen.mode == "") {
      plan.exec(`make ${path}`, [`directory:${path}`], ["mkdir", "-p", "-m", mode, "--", path]);
    } else if (seen.mode != mode) {
      plan.exec(`set the mode of ${path}`, [], ["chmod", mode, "--", path]);
    }
  }

  remove(item: Item, seen: Seen, plan: Plan): void {
    const path = seen.path;
    if (seen.mode != "") plan.exec(`remove ${path}`, [], ["rm", "-rf", "--", path]);
  }
}

export function call(): i32 {
  return new Folder().serve();
}
