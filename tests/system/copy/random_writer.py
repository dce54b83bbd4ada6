"""Makes a fixed sequence of changes to a directory, drawn from a seed: random_writer.py DIRECTORY SEED.

Some files are written by mmap, which updates their timestamps only occasionally.
"""
import mmap, os, random, shutil, socket, stat, struct, sys, time

directory, seed = sys.argv[1:]
is_root = os.geteuid() == 0
os.chdir(directory)
choose = random.Random(seed)
mapped = []


def paths(kind):
    found = ["."] if kind == "directory" else []
    for at, directories, files in os.walk("."):
        wanted = stat.S_ISDIR if kind == "directory" else stat.S_ISREG
        names = directories if kind == "directory" else files
        found += [path for path in (os.path.join(at, name) for name in names) if wanted(os.lstat(path).st_mode)]
    return found


def some(kind):
    found = [path for path in paths(kind) if path != "."]
    return choose.choice(sorted(found)) if found else None


def fresh():
    names = ["a", "b", "-c", "d e", "é", "\udcff", "n\nl", "f%d" % choose.randrange(40), "g%d" % choose.randrange(40)]
    return os.path.join(choose.choice(sorted(paths("directory"))), choose.choice(names))


def data(limit):
    return choose.randbytes(choose.choice([0, 1, 100, 5000, limit]))


def create():
    with open(fresh(), "xb") as file:
        file.write(data(200_000))


def append():
    with open(some("file"), "ab") as file:
        file.write(data(20_000))


def overwrite():
    """Changes a file's content but keeps its size, and sometimes its timestamps."""
    path = some("file")
    before = os.stat(path)
    with open(path, "r+b") as file:
        if before.st_size:
            file.seek(choose.randrange(before.st_size))
            file.write(b"x")
    if choose.random() < 0.3:
        os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


def sparse():
    with open(fresh(), "xb") as file:
        file.truncate(choose.randrange(10_000_000))
        file.seek(choose.randrange(5_000_000))
        file.write(data(50_000))


def large():
    """Writes a file that is large enough to be transferred in pieces."""
    path = "large%d" % choose.randrange(2)
    with open(path, "r+b" if os.path.exists(path) else "xb") as file:
        file.truncate(choose.randrange(65, 80) << 20)
        for _ in range(3):
            file.seek(choose.randrange(64 << 20))
            file.write(data(10_000))


def replace():
    """Replaces a file atomically, by a rename."""
    path = some("file")
    with open("%s.new" % path, "xb") as file:
        file.write(data(20_000))
    os.rename("%s.new" % path, path)


def special():
    path = fresh()
    if choose.random() < 0.5:
        return os.mkfifo(path)
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(path)


def attribute():
    path = some(choose.choice(["file", "directory"]))
    names = [name for name in os.listxattr(path) if name.startswith("user.")]
    if names and os.path.isfile(path) and choose.random() < 0.5:
        return os.removexattr(path, names[0])
    os.setxattr(path, "user.k%d" % choose.randrange(3), data(100)[:100])


def access():
    rights = [(1, 6, -1), (2, 4, 1), (4, 4, -1), (16, 4, -1), (32, 0, -1)]
    value = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *each) for each in rights)
    path = some(choose.choice(["file", "directory"]))
    kind = "default" if os.path.isdir(path) and choose.random() < 0.5 else "access"
    os.setxattr(path, "system.posix_acl_%s" % kind, value)


def own():
    if is_root:
        os.chown(some(choose.choice(["file", "directory"])), choose.randrange(3000), choose.randrange(3000))


def open_map():
    path = "mapped%d" % choose.randrange(3)
    with open(path, "a+b") as file:
        if os.fstat(file.fileno()).st_size == 0:
            file.write(bytes(40_000))
            file.flush()
        mapped.append(mmap.mmap(file.fileno(), 0))
    del mapped[:-3]


def write_maps():
    for each in mapped:
        for _ in range(20):
            each[choose.randrange(len(each))] = choose.randrange(256)


changes = [
    create, create, create, create, append, overwrite, overwrite, sparse, large, replace, special, attribute, access, own, open_map,
    lambda: os.mkdir(fresh()),
    lambda: os.mkdir(fresh()),
    lambda: os.mkdir(fresh()),
    lambda: os.symlink(choose.choice(["a", "/etc", "../..", "none"]), fresh()),
    lambda: os.link(some("file"), fresh()),
    lambda: os.link(some("file"), fresh()),
    lambda: os.rename(some(choose.choice(["file", "directory"])), fresh()),
    lambda: os.remove(some("file")),
    lambda: shutil.rmtree(some("directory")) if choose.random() < 0.1 else None,
    lambda: os.chmod(some(choose.choice(["file", "directory"])), choose.choice([0o600, 0o644, 0o755, 0o2750, 0o4711])),
]
for count in range(1, 801):
    try:
        choose.choice(changes)()
    except (OSError, TypeError, shutil.Error):
        pass  # the change does not apply to the current tree
    write_maps()
    if count == 400:
        os.write(1, b"begun\n")  # in one write, because the reader closes the pipe after it
    if count >= 400:
        time.sleep(choose.choice([0, 0, 0.001, 0.01]))  # spreads the changes over the rounds of the copy
