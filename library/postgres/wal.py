"""The names of WAL segments of the default size."""

SEGMENT_BYTES = 2**24
SEGMENTS_PER_FOLDER = 256


def segments_between(first: str, last: str, history: str) -> list[str]:
    """Lists the segments that a recovery reads. `history` is the text of the history file of the last timeline."""
    ends = []
    for timeline, position, *_ in (line.split() for line in history.splitlines() if line.strip()):
        high, low = (int(part, 16) for part in position.split("/"))
        ends.append((int(timeline), (high << 32 | low) // SEGMENT_BYTES))

    def name_of(number: int) -> str:
        # The segment in which a timeline ends belongs to the next timeline.
        timeline = next((timeline for timeline, end in ends if number < end), int(last[:8], 16))
        return "{:08X}{:08X}{:08X}".format(timeline, *divmod(number, SEGMENTS_PER_FOLDER))

    start, stop = (int(name[8:16], 16) * SEGMENTS_PER_FOLDER + int(name[16:24], 16) for name in [first, last])
    return [name_of(number) for number in range(start, stop + 1)]
