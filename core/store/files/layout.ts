import { createHash } from "node:crypto";
import { fail, type ServiceRef } from "../../base/mod.ts";
import type { PackageRef } from "../schemas/packages.ts";

/**
 * The absolute paths of all files in shared storage:
 *
 *     cluster.yaml
 *     .move/move.<generation>, moved-to
 *     tokens/<id>.<generation>
 *     secrets/<ns>/<name>.<generation>
 *     trusted/<ns>/<service>/nodes.<generation>
 *     audit/<host>.jsonl, <host>+<log>.jsonl
 *     upkeep/<topic>/<name>.<generation>
 *     upkeep/references/keys/<key>/<ns>~<service>~<generation>~<unique>
 *     sent/sha256-<digest>
 *     chunks/<ns>/<digest>
 *     rescued/<item>~<unique>/…
 *     namespaces/<ns>/profile|template|plugin/<name>/<digest>/…
 *     namespaces/<ns>/service/<name>/service.<generation>, clout.<generation>, observed/<host>.yaml,
 *         reported/<host>.yaml, jobs/<host>.yaml, job.<generation>, kept/<item>/…, runs/<id>.<generation>,
 *         runs/<id>/<host>.yaml, left/<host>.yaml, backups.<generation>, relocation.<generation>,
 *         images/index.<generation>, images/image-<unique>/…, images/log-<node>,
 *         references/<generation>~<unique>~<key>
 *     hosts/<host>/host.yaml, heartbeat, listeners.yaml, data.yaml, events.jsonl, wanted.<generation>,
 *         kept-data.yaml, data-counter.yaml, absence.<generation>, machine.<generation>, mirror/sequence.<generation>
 *     hosts/<host>/claims/<kind>/<key>
 */
export class Layout {
  constructor(readonly root: string) {}

  get cluster(): string {
    return `${this.root}/cluster.yaml`;
  }

  /** In a retired copy of the state, the file with the path of the next copy. */
  get movedTo(): string {
    return `${this.root}/moved-to`;
  }

  get rescued(): string {
    return `${this.root}/rescued`;
  }

  get secrets(): string {
    return `${this.root}/secrets`;
  }

  secretsOf(namespace: string): string {
    return `${this.secrets}/${encodeName(namespace)}`;
  }

  /** The certificate authorities of nodes that accept connections. */
  get trusted(): string {
    return `${this.root}/trusted`;
  }

  trustedOf(namespace: string): string {
    return `${this.trusted}/${encodeName(namespace)}`;
  }

  get tokens(): string {
    return `${this.root}/tokens`;
  }

  get audit(): string {
    return `${this.root}/audit`;
  }

  /** The directory of the maintenance documents for one topic. */
  upkeep(topic: string): string {
    return `${this.root}/upkeep/${topic}`;
  }

  /** The entries of the reference index, in one directory for each key. */
  get references(): string {
    return `${this.upkeep("references")}/keys`;
  }

  /** Uploaded large files, which are later linked into packages. */
  get sent(): string {
    return `${this.root}/sent`;
  }

  /** The chunks of Folder artifacts. */
  get chunks(): string {
    return `${this.root}/chunks`;
  }

  get namespaces(): string {
    return `${this.root}/namespaces`;
  }

  get hosts(): string {
    return `${this.root}/hosts`;
  }

  namespace(namespace: string): string {
    return `${this.namespaces}/${encodeName(namespace)}`;
  }

  services(namespace: string): string {
    return `${this.namespace(namespace)}/service`;
  }

  service(ref: ServiceRef): string {
    return `${this.services(ref.namespace)}/${encodeName(ref.service)}`;
  }

  packages(namespace: string, kind: PackageRef["kind"]): string {
    return `${this.namespace(namespace)}/${kind}`;
  }

  package(where: Omit<PackageRef, "digest">): string {
    return `${this.packages(where.namespace, where.kind)}/${encodeName(where.name)}`;
  }

  host(host: string): string {
    return `${this.hosts}/${encodeName(host)}`;
  }

  claims(host: string): string {
    return `${this.host(host)}/claims`;
  }
}

const nameBytesMax = 180;

/**
 * Percent-encodes a name as a readable file name: `/srv/data` becomes `%2Fsrv%2Fdata`.
 *
 * A leading dot is encoded too, because dot files are reserved for temporary files.
 */
export function encodeName(name: string): string {
  const encoded = encodeAll(name);
  if (encoded !== "" && encoded.length <= nameBytesMax) return encoded;
  fail("STATE_NAME", {
    what: `Cannot store the name "${name.slice(0, 80)}" in the state`,
    why: name === "" ? "The name is empty" : `Its file name would be longer than ${nameBytesMax}`,
    fix: "Choose a shorter name, of ASCII letters and digits",
  });
}

/**
 * Like `encodeName`, but a long key is truncated and suffixed with its digest. The result cannot be decoded, so the
 * file must contain the key.
 */
export function encodeKey(key: string): string {
  const encoded = encodeAll(key);
  if (encoded.length <= nameBytesMax) return encodeName(key);
  const digest = createHash("sha256").update(key).digest("hex").slice(0, 32);
  return `${encoded.slice(0, nameBytesMax - 60)}--${digest}`;
}

/** Matches names that need no encoding. */
const keptName = /^[A-Za-z0-9_:@+=,-][A-Za-z0-9_:@+=,.-]*$/;

function encodeAll(name: string): string {
  if (keptName.test(name)) return name;
  return Array.from(
    new TextEncoder().encode(name),
    (byte, index) => isKept(byte, index) ? String.fromCharCode(byte) : percent(byte),
  ).join("");
}

/** The inverse of `encodeName`. */
export function decodeName(fileName: string): string {
  if (/^[\w.-]*$/.test(fileName)) return fileName;
  const bytes: number[] = [];
  for (let index = 0; index < fileName.length; index++) {
    if (fileName[index] === "%") {
      bytes.push(parseInt(fileName.slice(index + 1, index + 3), 16));
      index += 2;
    } else bytes.push(fileName.charCodeAt(index));
  }
  return new TextDecoder().decode(new Uint8Array(bytes));
}

function isKept(byte: number, index: number): boolean {
  const character = String.fromCharCode(byte);
  return /[A-Za-z0-9_:@+=,-]/.test(character) || (character === "." && index > 0);
}

function percent(byte: number): string {
  return `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
}
