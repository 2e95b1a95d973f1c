package io.jangada.frontend.http.codec;

import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The headers of a request in two arrays, where Netty's class takes an object for each. It keeps
 * Netty's validation. Only {@link #add} changes it. It supports iteration and {@link #get}, with
 * what Netty derives from those two, and the queries below.
 */
public final class HeaderList extends DefaultHttp2Headers {
    /** Enough for a call of etcd's clients with a token. */
    private static final int INITIAL_FIELDS = 12;

    /** A field's two strings and their arrays, without the text. */
    private static final int FIELD_HEAP_BYTES = 96;

    private final List<AsciiString> names = new ArrayList<>(INITIAL_FIELDS);
    private CharSequence[] values = new CharSequence[INITIAL_FIELDS];
    private int heapBytes;

    public HeaderList(boolean validate) {
        super(validate, /* arraySizeHint= */ 0);
    }

    /** A field is kept as it has arrived, and a call may keep a copy. */
    public static int heapBytesOf(CharSequence name, CharSequence value) {
        return FIELD_HEAP_BYTES + 2 * (name.length() + value.length());
    }

    public int heapBytes() {
        return heapBytes;
    }

    @Override
    public Http2Headers add(CharSequence name, CharSequence value) {
        validateName(nameValidator(), /* forAdd= */ true, name);
        validateValue(valueValidator(), name, value);
        int at = names.size();
        if (at == values.length) {
            values = Arrays.copyOf(values, 2 * at);
        }
        names.add(AsciiString.of(name));
        values[at] = value;
        heapBytes += heapBytesOf(name, value);
        return this;
    }

    @Override
    public @Nullable CharSequence get(CharSequence name) {
        int at = names.indexOf(AsciiString.of(name));
        return at < 0 ? null : values[at];
    }

    /** Returns the value that grpc-java would. For a string, use {@code RequestHeaders.text}. */
    public @Nullable AsciiString getLast(AsciiString name) {
        int at = names.lastIndexOf(name);
        return at < 0 ? null : AsciiString.of(values[at]);
    }

    @Override
    public List<CharSequence> getAll(CharSequence name) {
        if (get(name) == null) {
            return List.of();
        }
        return fields().filter(field -> AsciiString.contentEquals(field.getKey(), name))
                .map(Map.Entry::getValue)
                .toList();
    }

    public boolean hasPseudoHeaders() {
        return names.stream().anyMatch(PseudoHeaderName::hasPseudoHeaderFormat);
    }

    @Override
    public int size() {
        return names.size();
    }

    @Override
    public boolean isEmpty() {
        return names.isEmpty();
    }

    @Override
    public Iterator<Map.Entry<CharSequence, CharSequence>> iterator() {
        return fields().iterator();
    }

    private Stream<Map.Entry<CharSequence, CharSequence>> fields() {
        return IntStream.range(0, size()).mapToObj(at -> Map.entry(names.get(at), values[at]));
    }
}
