package io.distsync.backend.raft.internal.state;

import io.distsync.backend.support.KeyEncoding;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.version.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.jspecify.annotations.Nullable;

/** Reads the output of an {@link Encoder}. Truncated input causes an {@link UncheckedIOException}. Not thread-safe. */
public final class Decoder {

    private final CodedInputStream in;

    public Decoder(CodedInputStream in) {
        this.in = in;
    }

    public Decoder(byte[] bytes) {
        this(CodedInputStream.newInstance(bytes));
    }

    public static MalformedDataException unknown(String what, int tag) {
        return new MalformedDataException("unknown " + what + " " + tag + "; a newer release may have written it");
    }

    /** Reads a format number and rejects any other than the given one. */
    public void expectFormat(String what, int format) {
        int actual = integer();
        if (actual != format) {
            throw unknown(what + " format", actual);
        }
    }

    /** Returns whether a message continues. */
    public boolean hasMore() {
        try {
            return !in.isAtEnd();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public long number() {
        try {
            return in.readInt64();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    byte[] bytes() {
        try {
            in.resetSizeCounter(); // Protobuf would limit a snapshot to 2 GiB
            return in.readByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public int integer() {
        return Math.toIntExact(number());
    }

    public boolean flag() {
        return number() != 0;
    }

    public String text() {
        return KeyEncoding.decode(bytes());
    }

    Version version() {
        Version version = new Version(number(), number(), number());
        return version.equals(Version.ABSENT) ? Version.ABSENT : version;
    }

    public <T> @Nullable T optional(Supplier<T> reader) {
        return flag() ? reader.get() : null;
    }

    public <T> List<T> list(Supplier<T> reader) {
        List<T> values = new ArrayList<>();
        for (int remaining = integer(); remaining > 0; remaining--) {
            values.add(reader.get());
        }
        return values;
    }

    <T> Map<String, T> map(Supplier<T> reader) {
        Map<String, T> values = new HashMap<>();
        for (int remaining = integer(); remaining > 0; remaining--) {
            values.put(text(), reader.get());
        }
        return values;
    }
}
