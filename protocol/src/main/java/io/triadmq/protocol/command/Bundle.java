package io.triadmq.protocol.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes and decodes a frame that carries several small commands (protocol/PROTOCOL.md#bundles). A part leaves out the header
 * values that an earlier part has. The receiver gets ordinary commands, and handles each as if it had come alone.
 *
 * <p>Not for applications. An instance builds one frame, on one thread.
 */
public final class Bundle {
    /** The frame's serialisation byte. */
    public static final int TYPE = 2;

    public static final int MAX_PARTS = 128;

    /** Beside a larger body, the cost of a header is small. */
    private static final int MAX_PART_WEIGHT = 8 << 10;

    /** A part marks its own values in 32 bits. */
    private static final int MAX_FIELDS = Integer.SIZE;

    /** How many earlier parts the encoder tries. Single sends and batches have different fields, and they alternate. */
    private static final int LOOK_BACK = 4;

    private record Part(Command command, int flag) {}

    private final FrameBuffer out;
    private final List<Part> parts = new ArrayList<>();

    /** @param out an empty buffer, which gets the frame */
    public Bundle(FrameBuffer out) {
        this.out = out;
        out.putInt(0);
        out.putInt(0);
    }

    /** Whether a command may be a part. */
    public static boolean takes(Command command) {
        return command.remark() == null && command.fields().size() <= MAX_FIELDS && command.weight() <= MAX_PART_WEIGHT;
    }

    public int size() {
        return parts.size();
    }

    /** Appends a command that this class {@link #takes}. The buffer then holds a whole frame. */
    public void add(Command command, int opaque, int flag) {
        int distance = distanceToLike(command, flag);
        out.put(distance);
        if (distance == 0) {
            int at = out.length();
            out.putInt(0);
            BinaryHeader.encode(command, opaque, flag, out);
            out.setInt(at, out.length() - at - Integer.BYTES);
        } else {
            out.putInt(opaque);
            putOwnValues(
                    command.fields(),
                    parts.get(parts.size() - distance).command().fields());
        }
        byte[] body = command.body();
        out.putInt(body == null ? 0 : body.length);
        if (body != null) {
            out.put(body);
        }
        parts.add(new Part(command, flag));
        out.setInt(0, out.length() - Integer.BYTES);
        out.setInt(Integer.BYTES, TYPE << 24 | (out.length() - CommandCodec.PREFIX_BYTES));
    }

    /** How far back the nearest part is that differs only in its opaque, values and body; 0 if there is none. */
    private int distanceToLike(Command command, int flag) {
        for (int distance = 1; distance <= Math.min(LOOK_BACK, parts.size()); distance++) {
            Part part = parts.get(parts.size() - distance);
            Command earlier = part.command();
            if (part.flag() == flag
                    && earlier.code() == command.code()
                    && earlier.version() == command.version()
                    && earlier.language() == command.language()
                    && earlier.fields().hasNamesOf(command.fields())) {
                return distance;
            }
        }
        return 0;
    }

    private void putOwnValues(HeaderFields fields, HeaderFields earlier) {
        int maskAt = out.length();
        out.putInt(0);
        int mask = 0;
        for (int i = 0; i < fields.size(); i++) {
            String value = fields.value(i);
            if (!value.equals(earlier.value(i))) {
                mask |= 1 << i;
                BinaryHeader.putLengthAndText(value, out);
            }
        }
        out.setInt(maskAt, mask);
    }

    /** Decodes the parts, which are the bytes after a frame's prefix. */
    public static List<Command> decode(byte[] bytes, int length) throws MalformedFrameException {
        Reader reader = new Reader(bytes, length);
        List<Command> commands = new ArrayList<>();
        do {
            if (commands.size() == MAX_PARTS) {
                throw new MalformedFrameException("bundle of more than " + MAX_PARTS + " parts");
            }
            Command command = reader.nextPart(commands);
            if (!takes(command)) {
                throw new MalformedFrameException("bundle: part " + commands.size() + " has a remark, more than "
                        + MAX_FIELDS + " fields or more than " + MAX_PART_WEIGHT + " bytes");
            }
            commands.add(command);
        } while (reader.at < length);
        return commands;
    }

    private static final class Reader {
        private final byte[] bytes;
        private final int end;
        private int at;

        Reader(byte[] bytes, int end) {
            this.bytes = bytes;
            this.end = end;
        }

        Command nextPart(List<Command> earlier) throws MalformedFrameException {
            int distance = bytes[skip(1)] & 0xff;
            if (distance > earlier.size()) {
                throw new MalformedFrameException(
                        "bundle: part " + earlier.size() + " refers to the part " + distance + " before it");
            }
            Command command;
            if (distance == 0) {
                byte[] header = nextBytes();
                command = BinaryHeader.decode(header, header.length);
            } else {
                command = nextLike(earlier.get(earlier.size() - distance));
            }
            byte[] body = nextBytes();
            return command.withBody(body.length == 0 ? null : body);
        }

        private Command nextLike(Command earlier) throws MalformedFrameException {
            Command command = earlier.copy().withOpaque(nextInt());
            HeaderFields fields = command.fields();
            for (int mask = nextInt(); mask != 0; mask &= mask - 1) {
                int index = Integer.numberOfTrailingZeros(mask);
                if (index >= fields.size()) {
                    throw new MalformedFrameException(
                            "bundle: a value for field " + index + " of " + fields.size() + " fields");
                }
                int count = nextInt();
                fields.setValue(index, HeaderText.utf8(bytes, skip(count), count));
            }
            return command;
        }

        private byte[] nextBytes() throws MalformedFrameException {
            int count = nextInt();
            int start = skip(count);
            return Arrays.copyOfRange(bytes, start, at);
        }

        private int nextInt() throws MalformedFrameException {
            return BinaryHeader.intAt(bytes, skip(Integer.BYTES));
        }

        /** Returns where the skipped bytes begin. */
        private int skip(int count) throws MalformedFrameException {
            if (count < 0 || count > end - at) {
                throw new MalformedFrameException("bundle: " + count + " bytes expected, " + (end - at) + " are left");
            }
            at += count;
            return at - count;
        }
    }
}
