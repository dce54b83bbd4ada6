import { Host, Item, listDirectory, Step } from "../../plugin-pdk/assemblyscript/mod";

/** Resource prefix for an image that was fetched for services. The image is removed with the last item that uses it. */
export const imagePrefix = "other:image:";

/** Resource prefix for the record that an image was pulled for services. */
export const pullRecordPrefix = "other:pulled:";

/**
 * Records the images that were pulled for services, with one marker file per image. All items that use such an image
 * own it, and it is removed with the last of them. Pre-existing and manually pulled images are not owned.
 */
export class PulledImages {
  /**
   * The key of the latest step that changes each archive image name. Used to load archives with the same name one at a
   * time.
   */
  readonly loaded: Map<string, string> = new Map();
  /** The lock for changes of image names. It is beside the agent's runtime directory, which a `service script` may lack. */
  readonly lock: string;
  private readonly directory: string;
  private readonly names: string[];

  /** Reads the host, so it must be called before the first step. */
  constructor(host: Host) {
    const directory = `${host.data}/khutulun.images`;
    const found = listDirectory(directory);
    this.lock = imageLockOf(host);
    this.directory = directory;
    this.names = found === null ? [] : found;
  }

  has(image: string): bool {
    return this.names.includes(fileName(image));
  }

  /** Appends the step that records an image as pulled for services, and returns its key. */
  record(item: Item, image: string, needs: string[]): string {
    const path = this.pathOf(image);
    new Step(`write ${path}`, item.id, `record that Khutulun pulled the image "${image}"`)
      .needingAll(needs).owning(pullRecordPrefix + image).write(path, "0644", "");
    return `write ${path}`;
  }

  /** Appends the step that deletes the pull record unless another item owns it, and returns its key. */
  deleteRecord(item: Item, image: string, needs: string[]): string {
    const path = this.pathOf(image);
    new Step(`remove ${path}`, item.id, `delete the pull record of the image "${image}"`)
      .needingAll(needs)
      .sole(pullRecordPrefix + image).remove(path);
    return `remove ${path}`;
  }

  /**
   * Appends the step that deletes the stale pull record of a missing image before a new pull. Returns the step's key.
   */
  deleteStaleRecord(item: Item, image: string): string {
    const path = this.pathOf(image);
    new Step(`remove ${path}`, item.id, `delete the stale pull record of the image "${image}"`)
      .remove(path);
    return `remove ${path}`;
  }

  private pathOf(image: string): string {
    return `${this.directory}/${fileName(image)}`;
  }
}

export function imageLockOf(host: Host): string {
  return `${host.runtime}.images.lock`;
}

/** Encodes an image name as a file name. The encoding is unambiguous, because image names contain no percent sign. */
function fileName(image: string): string {
  return image.replaceAll("/", "%2F");
}
