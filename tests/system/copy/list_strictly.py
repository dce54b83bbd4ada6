"""Prints the metadata and content digests of a directory tree, sorted: list_strictly.py DIRECTORY."""
import hashlib, os, stat, sys

os.chdir(sys.argv[1].encode())
first_names = {}
lines = []
for at, directories, files in os.walk(b"."):
    for path in [at] + [os.path.join(at, name) for name in files + [each for each in directories if os.path.islink(os.path.join(at, each))]]:
        info = os.lstat(path)
        if stat.S_ISSOCK(info.st_mode):
            continue
        facts = [path, oct(info.st_mode), info.st_uid, info.st_gid, info.st_mtime_ns]
        if stat.S_ISLNK(info.st_mode):
            facts.append(os.readlink(path))
        if stat.S_ISREG(info.st_mode):
            with open(path, "rb") as file:
                facts += [info.st_size, hashlib.file_digest(file, "sha256").hexdigest()] if hasattr(hashlib, "file_digest") else [info.st_size, hashlib.sha256(file.read()).hexdigest()]
        facts.append(sorted((name, os.getxattr(path, name, follow_symlinks=False)) for name in os.listxattr(path, follow_symlinks=False)))
        lines.append((path, info, facts))
# Identify hard links by the first path of each inode, because inode numbers differ between copies.
for path, info, facts in sorted(lines, key=lambda line: line[0]):
    first = first_names.setdefault(info.st_ino, path)
    print(*facts, b"" if stat.S_ISDIR(info.st_mode) else first)
