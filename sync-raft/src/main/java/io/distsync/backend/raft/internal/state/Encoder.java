package io.distsync.backend.raft.internal.state;

import io.distsync.backend.support.KeyEncoding;
import io.distsync.version.Version;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;

/** Writes the primitives of log entries, snapshots and messages. {@link Decoder} reads them. Not thread-safe. */
public final class Encoder {

    private final CodedOutputStream out;

    private Encoder(CodedOutputStream out) {
        this.out = out;
    }

    public static byte[] encode(Consumer<Encoder> content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(bytes, 256, content);
        return bytes.toByteArray();
    }

    static void write(OutputStream target, int bufferBytes, Consumer<Encoder> content) {
        Encoder encoder = new Encoder(CodedOutputStream.newInstance(target, bufferBytes));
        content.accept(encoder);
        try {
            encoder.out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Encoder number(long value) {
        try {
            out.writeInt64NoTag(value);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Encoder bytes(byte[] value) {
        try {
            out.writeByteArrayNoTag(value);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Encoder flag(boolean value) {
        return number(value ? 1 : 0);
    }

    /** Writes any Java string. UTF-8 would lose unpaired surrogates. */
    public Encoder text(String value) {
        return bytes(KeyEncoding.encode(value));
    }

    Encoder version(Version value) {
        return number(value.epoch()).number(value.revision()).number(value.link());
    }

    public <T> Encoder optional(@Nullable T value, Consumer<T> writer) {
        flag(value != null);
        if (value != null) {
            writer.accept(value);
        }
        return this;
    }

    public <T> Encoder list(Collection<T> values, Consumer<T> writer) {
        number(values.size());
        values.forEach(writer);
        return this;
    }

    /** Writes a map in key order, so equal maps have equal bytes. */
    <T> Encoder map(Map<String, T> values, Consumer<T> writer) {
        return list(new TreeMap<>(values).entrySet(), entry -> {
            text(entry.getKey());
            writer.accept(entry.getValue());
        });
    }
}
