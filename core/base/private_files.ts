/**
 * The file of a package that lists, one per line, the files that only their owner could read at the source. It is an ordinary file so
 * that agents of earlier versions accept the package and compute the same digest.
 */
export const privateFilesName = ".khutulun-private";
