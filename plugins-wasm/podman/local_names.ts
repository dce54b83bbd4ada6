/**
 * Withholds the DNS names of the local replicas that are not ready or are draining.
 *
 * Podman cannot change the aliases of a running container, so a withheld name gets a suffix: `api` becomes
 * `api.withheld`. The names of a running container are edited in podman's own file. For the next start, an environment
 * file gives the unit the suffix. Both files are in `/run`, so after a boot every container has its names.
 */
import { Host, Item, Json, listDirectory, Step } from "../../plugin-pdk/assemblyscript/mod";
import { aliasSuffixVariable, aliasSuffixWord, withheldSuffix } from "../_shared/withheld_names";
import { podmanLines, runtimeRoot, validNames } from "./aardvark";
import { podmanName } from "./names";
import { aliasSuffixMark, networksOf } from "./network";

/**
 * `publish|withhold RUNTIME NETWORK CONTAINER,NAME,…...`
 *
 * Podman adds a line under `aardvark.lock`, but removes a line under a lock that a shell cannot take, by rewriting the
 * file in place. So the script keeps each file that it replaces open. If podman has changed that file meanwhile, the script
 * applies the difference to the current file: `gone` has the ids of the removed lines, and `late` has the lines that podman
 * had not written yet. Podman may be changing the current file too, so the script repeats that until nothing changes.
 */
const script =
  "umask 077; folder=$1/containers/networks marks=$1/$2.withheld file=$1/containers/networks/aardvark-dns/$2 suffix=; shift 2; " +
  'if [ $0 = withhold ]; then suffix=.withheld; mkdir -p "$marks"; fi; ' +
  'for each; do if [ $0 = withhold ]; then echo KHUTULUN_ALIAS_SUFFIX=$suffix > "$marks/${each%%,*}"; else rm -f "$marks/${each%%,*}"; fi; done; ' +
  'rmdir "$marks" 2> /dev/null || :; [ -d "$folder" ] || exit 0; exec 9>> "$folder/aardvark.lock"; flock 9; ' +
  '[ -e "$file" ] || file=$file%int; [ -e "$file" ] || exit 0; gone= late=; ' +
  'while { command exec 8< "$file"; } 2> /dev/null; do old=$(cat /proc/self/fd/8); ' +
  'new=$(printf "%s\\n" "$old" "$late" | GONE=$gone GIVEN="$*" awk -F "[ ]" -v "suffix=$suffix" \'' +
  'BEGIN { split(ENVIRON["GIVEN"], given); for (i in given) { split(given[i], names, ","); of[names[1]] = given[i] } ' +
  'split(ENVIRON["GONE"], ids, " "); for (i in ids) gone[ids[i]] } !NF || $1 in gone { next } ' +
  'NF > 3 && split($4, has, ",") && has[1] in of { list = "," $4 ","; if (!suffix) gsub(/[.]withheld,/, ",", list); ' +
  'count = split(of[has[1]], names, ","); for (i = 2; i <= count; i++) { ' +
  'while (suffix && (at = index(list, "," names[i] ","))) list = substr(list, 1, at + length(names[i])) suffix substr(list, at + length(names[i]) + 1); ' +
  'if (!suffix && !index(list, "," names[i] ",")) list = list names[i] "," } $4 = substr(list, 2, length(list) - 2) } ' +
  "{ print }'); late= now=$old; " +
  'case $new in "$old") ;; *" "*" "*) printf "%s\\n" "$new" > "$folder/aardvark.new"; mv "$folder/aardvark.new" "$file";; *) rm -f "$file";; esac; ' +
  'until seen=$now; sleep 0.1; now=$(cat /proc/self/fd/8); [ "$now" = "$seen" ]; do :; done; ' +
  'if [ "$now" = "$old" ]; then [ -n "$gone" ] && [ "$new" != "$old" ] || break; elif [ "$new" != "$old" ]; then ' +
  'gone="$gone $(printf "%s\\n" "$old" | grep -vxF -e "$now" | cut -d " " -f 1)"; late=$(printf "%s\\n" "$now" | grep -vxF -e "$old" || :); fi; done; ' +
  'pid=$(grep -s . "$folder/aardvark-dns/aardvark.pid") || exit 0; ' +
  'if grep -qs aardvark "/proc/$pid/comm"; then kill -HUP "$pid" 2> /dev/null || :; fi';

/** Makes the aliases in a unit's text end with the suffix from the environment files of the item's networks. */
export function withAliasSuffix(text: string, item: Item): string {
  if (!text.includes(aliasSuffixMark)) return text;
  let lines = `Environment=${aliasSuffixVariable}=\n`;
  const networks = networksOf(item.relations);
  for (let i = 0; i < networks.length; i++) {
    const network = networks[i].other.at("attributes").textOr("network_name", "");
    lines += `EnvironmentFile=-%t/${network}${withheldSuffix}/${podmanName(item.name)}\n`;
  }
  return text.split(aliasSuffixMark).join(aliasSuffixWord) + lines;
}

/**
 * Returns the command that restores a container's current names after a reload of its network, or an empty list.
 *
 * @param aliases The names that the container has had at its start.
 */
export function restoreNamesCommand(
  host: Host,
  network: string,
  id: string,
  aliases: string[],
): string[] {
  const lines = podmanLines(host, network);
  for (let i = 0; i < lines.length; i++) {
    const fields = lines[i].split(" ");
    if (fields[0] != id || fields.length < 4 || !network.startsWith("khutulun.")) continue;
    const names = fields[3].split(",");
    let isEdited = false;
    for (let n = 1; n < names.length; n++) {
      isEdited = isEdited || !aliases.includes(names[n]) && !id.startsWith(names[n]);
    }
    if (!isEdited) continue;
    const withheld = names.filter((name: string): bool => name.endsWith(withheldSuffix))
      .map<string>((name: string): string => name.slice(0, -withheldSuffix.length));
    const entry = withheld.length > 0 ? [names[0]].concat(withheld) : names;
    const verb = withheld.length > 0 ? "withhold" : "publish";
    return ["sh", "-ec", script, verb, runtimeRoot(host), network, entry.join(",")];
  }
  return [];
}

export class LocalNames {
  /** The containers whose names must change, each as `CONTAINER,NAME,…`. */
  private readonly toPublish: string[] = [];
  private readonly toWithhold: string[] = [];

  /** @param network The network's name in podman. */
  constructor(
    private readonly item: Item,
    private readonly host: Host,
    private readonly network: string,
  ) {}

  /**
   * Compares the host with the property `replicas`. A container that the property omits has all its names.
   *
   * @param hasOverlay Whether other hosts can have the replicas that serve instead.
   */
  observe(hasOverlay: bool): void {
    const running = namesByContainer(podmanLines(this.host, this.network));
    const listed = listDirectory(`${runtimeRoot(this.host)}/${this.network}${withheldSuffix}`);
    const marked: string[] = listed === null ? [] : listed;
    const known: string[] = [];
    const found = this.item.properties.find("replicas");
    // Without podman's file, the host may have another DNS server, in which a withheld name could never be published.
    if (found !== null && (running.size > 0 || hasOverlay)) {
      const replicas = found.asList();
      for (let i = 0; i < replicas.length; i++) {
        const container = podmanName(replicas[i].at("name").asText());
        const names = validNames(replicas[i].at("aliases").asTexts());
        const isListed = replicas[i].booleanOr("isListed", true);
        known.push(container);
        const isCurrent = marked.includes(container) != isListed &&
          (!running.has(container) || hasNames(running.get(container), names, isListed));
        const changes = isListed ? this.toPublish : this.toWithhold;
        if (!isCurrent) changes.push([container].concat(names).join(","));
      }
    }
    const others = marked.concat(running.keys());
    for (let i = 0; i < others.length; i++) {
      if (known.includes(others[i])) continue;
      known.push(others[i]);
      if (i < marked.length || !hasNames(running.get(others[i]), [], true)) {
        this.toPublish.push(others[i]);
      }
    }
  }

  /** Like `observe`, but only withholds the names of the given replicas, if they run on the network. */
  observeDraining(replicas: Json[]): void {
    const running = namesByContainer(podmanLines(this.host, this.network));
    for (let i = 0; i < replicas.length; i++) {
      const container = podmanName(replicas[i].at("name").asText());
      const names = validNames(replicas[i].at("aliases").asTexts());
      if (running.has(container) && !hasNames(running.get(container), names, false)) {
        this.toWithhold.push([container].concat(names).join(","));
      }
    }
  }

  /** Appends the step that publishes names, and returns its key. */
  publish(): string[] {
    return this.change("publish", this.toPublish, [], this.item.id);
  }

  /** Appends the step that withholds names. It runs after the steps that publish other replicas, so that a name always resolves. */
  withhold(after: string[], id: string): void {
    this.change("withhold", this.toWithhold, after, id);
  }

  /** @param id The id of the network's instance. */
  private change(verb: string, entries: string[], after: string[], id: string): string[] {
    if (entries.length == 0) return [];
    const containers = entries.map<string>((entry: string): string => entry.split(",")[0]);
    const key = `${verb} local names of ${id}`;
    new Step(key, this.item.id, `${verb} the DNS names of ${containers.join(", ")} on ${id}`)
      .needingAll(after)
      .exec(["sh", "-ec", script, verb, runtimeRoot(this.host), this.network].concat(entries));
    return [key];
  }
}

/** The first name in a line is the name of the container or pod. */
function namesByContainer(lines: string[]): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (let i = 0; i < lines.length; i++) {
    const fields = lines[i].split(" ");
    if (fields.length < 4) continue;
    const names = fields[3].split(",");
    found.set(names[0], names.slice(1));
  }
  return found;
}

/** An old replica gets the aliases of the new version too, because the new replicas may be withheld. */
function hasNames(current: string[], names: string[], isListed: bool): bool {
  for (let i = 0; i < names.length; i++) if (current.includes(names[i]) != isListed) return false;
  return !isListed || !current.some((name: string): bool => name.endsWith(withheldSuffix));
}
