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
import java.util.Objects;

/**
 * The headers of a request in one array, where Netty's class takes an object for each. It keeps
 * Netty's validation. Only {@link #add} changes it. It supports iteration and {@link #get}, with
 * what Netty derives from those two, and the queries below.
 */
public final class HeaderList extends DefaultHttp2Headers {
    /** Enough for a call of etcd's clients with a token. */
    private static final int INITIAL_FIELDS = 12;

    /** A field's two strings and their arrays, without the text. */
    private static final int FIELD_HEAP_BYTES = 96;

    /** Names and values in turn. */
    private CharSequence[] fields = new CharSequence[2 * INITIAL_FIELDS];

    private int end;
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
        if (end == fields.length) {
            fields = Arrays.copyOf(fields, 2 * end);
        }
        fields[end++] = name;
        fields[end++] = value;
        heapBytes += heapBytesOf(name, value);
        return this;
    }

    /** Returns the index of the first field with this name from {@code start} on, or the end. */
    private int find(CharSequence name, int start) {
        int at = start;
        while (at < end && !AsciiString.contentEquals(fields[at], name)) {
            at += 2;
        }
        return at;
    }

    @Override
    public @Nullable CharSequence get(CharSequence name) {
        int at = find(name, 0);
        return at < end ? fields[at + 1] : null;
    }

    public @Nullable CharSequence getLast(CharSequence name) {
        CharSequence last = null;
        for (int at = find(name, 0); at < end; at = find(name, at + 2)) {
            last = fields[at + 1];
        }
        return last;
    }

    @Override
    public List<CharSequence> getAll(CharSequence name) {
        int first = find(name, 0);
        List<CharSequence> values = first < end ? new ArrayList<>() : List.of();
        for (int at = first; at < end; at = find(name, at + 2)) {
            values.add(fields[at + 1]);
        }
        return values;
    }

    @Override
    public boolean contains(CharSequence name, CharSequence value) {
        return getAll(name).stream().anyMatch(each -> AsciiString.contentEquals(each, value));
    }

    @Override
    public int size() {
        return end / 2;
    }

    @Override
    public boolean isEmpty() {
        return end == 0;
    }

    /**
     * Netty iterates over each request's headers to validate them. As in its {@code
     * ReadOnlyHttp2Headers}, an entry is valid only until the iterator moves on.
     */
    @Override
    public Iterator<Map.Entry<CharSequence, CharSequence>> iterator() {
        return new Cursor();
    }

    private final class Cursor
            implements Iterator<Map.Entry<CharSequence, CharSequence>>,
                    Map.Entry<CharSequence, CharSequence> {
        private int at = -2;

        @Override
        public boolean hasNext() {
            return at + 2 < end;
        }

        @Override
        public Cursor next() {
            at = Objects.checkIndex(at + 2, end);
            return this;
        }

        @Override
        public CharSequence getKey() {
            return fields[at];
        }

        @Override
        public CharSequence getValue() {
            return fields[at + 1];
        }

        @Override
        public CharSequence setValue(CharSequence value) {
            throw new UnsupportedOperationException("only add changes the headers");
        }
    }
}
