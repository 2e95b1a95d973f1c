package io.jangada.node;

import io.jangada.node.internal.codec.CodecSupport;
import io.jangada.node.session.ResultCodec;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;

/**
 * Converts commands, queries or results to bytes and back. See {@link TypedStateMachine}.
 *
 * <pre>{@code
 * RaftCodec<Order> protobuf = RaftCodec.of("order", Order::toByteArray, Order::parseFrom);
 * RaftCodec<UUID> text = RaftCodec.ofText("uuid", UUID::toString, UUID::fromString);
 * }</pre>
 *
 * <p>The name stands for the format: a member rejects a command from a codec with another name,
 * even if it could decode the bytes, and refuses a peer with such a codec. The name is not stored,
 * and the codec adds no bytes.
 *
 * <p>Any thread may call the two conversions. They must be short, must depend only on their
 * argument, and must read what earlier releases of the application wrote. Values are never null.
 *
 * @param <T> the type of the values
 */
public final class RaftCodec<T> implements ResultCodec<T> {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    /** A parser's message may quote its whole input. */
    private static final int CAUSE_CHARS_MAX = 300;

    private static final RaftCodec<Bytes> BYTES =
            new RaftCodec<>("bytes", bytes -> bytes, bytes -> bytes);
    private static final RaftCodec<String> STRING = ofText("string", text -> text, text -> text);
    private static final RaftCodec<Long> LONG =
            new RaftCodec<>("long", ResultCodec.ofLong()::encode, RaftCodec::readLong);

    private final String name;
    private final Conversion<T, Bytes> encoder;
    private final Conversion<Bytes, T> decoder;
    private final int version;
    private final ToIntFunction<T> versionOfValue;

    /**
     * One direction of a codec.
     *
     * @param <A> the type of the argument
     * @param <B> the type of the result
     */
    @FunctionalInterface
    public interface Conversion<A, B> {
        /** Converts a value, or throws any exception if it is invalid. */
        B apply(A value) throws Exception;
    }

    private RaftCodec(String name, Conversion<T, Bytes> encoder, Conversion<Bytes, T> decoder) {
        this(name, encoder, decoder, 1, value -> 1);
    }

    private RaftCodec(
            String name,
            Conversion<T, Bytes> encoder,
            Conversion<Bytes, T> decoder,
            int version,
            ToIntFunction<T> versionOfValue) {
        if (!NAME.matcher(required("name", name)).matches()) {
            throw new IllegalArgumentException(
                    "a codec's name must be 1 to 64 letters, digits and . _ -, was \"%s\""
                            .formatted(name));
        }
        this.name = name;
        this.encoder = encoder;
        this.decoder = decoder;
        this.version = version;
        this.versionOfValue = versionOfValue;
    }

    /**
     * Returns a codec for a binary format.
     *
     * @param name 1 to 64 letters, digits, dots, hyphens and underscores
     */
    public static <T> RaftCodec<T> of(
            String name, Conversion<T, byte[]> encode, Conversion<byte[], T> decode) {
        required("encode", encode);
        required("decode", decode);
        return new RaftCodec<>(
                name,
                value -> Bytes.copyOf(encode.apply(value)),
                bytes -> decode.apply(bytes.toArray()));
    }

    /** Like {@link #of}, for text in UTF-8. It refuses malformed bytes and unpaired surrogates. */
    public static <T> RaftCodec<T> ofText(
            String name, Conversion<T, String> format, Conversion<String, T> parse) {
        required("format", format);
        required("parse", parse);
        return new RaftCodec<>(
                name,
                value -> writeText(format.apply(value)),
                bytes -> parse.apply(readText(bytes)));
    }

    /** Returns the codec {@code string}, which writes UTF-8. */
    public static RaftCodec<String> ofString() {
        return STRING;
    }

    /** Returns the codec {@code long}, which writes eight bytes, big-endian. */
    public static RaftCodec<Long> ofLong() {
        return LONG;
    }

    /** Returns the codec {@code bytes}, which changes nothing. */
    public static RaftCodec<Bytes> ofBytes() {
        return BYTES;
    }

    /**
     * Returns a command codec that declares which commands are new in a release of the application.
     * A member rejects those while another one runs with a lower version, which they would stop. A
     * codec starts at version 1; keep one call for each later version.
     *
     * @param version above this codec's, and at most 999,999,999
     * @param isNew whether a command needs this version; it has the rules of the conversions
     */
    public RaftCodec<T> withVersion(int version, Predicate<? super T> isNew) {
        required("isNew", isNew);
        if (version <= this.version || version > CodecSupport.VERSION_MAX) {
            throw new IllegalArgumentException(
                    "version must be from %d to %d, was %d"
                            .formatted(this.version + 1, CodecSupport.VERSION_MAX, version));
        }
        return new RaftCodec<>(
                name,
                encoder,
                decoder,
                version,
                value -> isNew.test(value) ? version : versionOfValue.applyAsInt(value));
    }

    /** Returns the highest version given to {@link #withVersion}, or 1. */
    public int version() {
        return version;
    }

    /**
     * Returns the lowest version of this codec that can decode {@code command}.
     *
     * @throws IllegalArgumentException if this codec cannot decode it
     */
    public int versionOf(Bytes command) {
        T value = decode(command);
        try {
            return versionOfValue.applyAsInt(value);
        } catch (RuntimeException | StackOverflowError invalid) {
            throw failure("tell the version of a " + value.getClass().getName(), invalid);
        }
    }

    /** Returns the name of the format. */
    public String name() {
        return name;
    }

    /**
     * Encodes a value.
     *
     * @throws IllegalArgumentException if the value is null or the conversion fails
     */
    @Override
    public Bytes encode(T value) {
        required("the value", value);
        try {
            return encoder.apply(value);
        } catch (Exception | StackOverflowError invalid) {
            throw failure("encode a " + value.getClass().getName(), invalid);
        }
    }

    /**
     * Decodes a value.
     *
     * @throws IllegalArgumentException if the conversion fails or returns null
     */
    @Override
    public T decode(Bytes bytes) {
        required("bytes", bytes);
        try {
            return required("the decoded value", decoder.apply(bytes));
        } catch (Exception | StackOverflowError invalid) {
            throw failure("decode " + bytes.size() + " bytes", invalid);
        }
    }

    @Override
    public String toString() {
        return "RaftCodec[" + name + "]";
    }

    private IllegalArgumentException failure(String action, Throwable cause) {
        if (cause instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        String why = cause.toString();
        if (why.length() > CAUSE_CHARS_MAX) {
            why = why.substring(0, CAUSE_CHARS_MAX) + "...";
        }
        return new IllegalArgumentException(
                "the codec \"%s\" cannot %s: %s"
                        .formatted(name, action, why.replaceAll("\\p{Cntrl}", " ")),
                cause);
    }

    private static Long readLong(Bytes bytes) throws IOException {
        if (bytes.size() != Long.BYTES) {
            throw new IOException("a long has 8 bytes");
        }
        return bytes.buffer().getLong();
    }

    private static Bytes writeText(String text) throws IOException {
        ByteBuffer bytes = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
        return Bytes.copyOf(bytes);
    }

    private static String readText(Bytes bytes) throws IOException {
        return StandardCharsets.UTF_8.newDecoder().decode(bytes.buffer()).toString();
    }

    private static <V> V required(String what, @Nullable V value) {
        if (value == null) {
            throw new IllegalArgumentException(what + " must not be null");
        }
        return value;
    }
}
