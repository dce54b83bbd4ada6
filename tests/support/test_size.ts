/**
 * Scales a long test by tier. The merge check runs a fixed sample; the release tier repeats every test file that imports this
 * module, at full size.
 */

/** The release tier sets this variable to `1`. */
export const fullSizeVariable = "KHUTULUN_TEST_FULL_SIZE";

export function testSize<T>({ sample, full }: { readonly sample: T; readonly full: T }): T {
  return Deno.env.get(fullSizeVariable) === "1" ? full : sample;
}
