package io.jangada.tls.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/**
 * One ASN.1 value in DER (X.690), for the few fields of keys and certificates that the JDK does not
 * expose. Malformed input causes a {@link RuntimeException}.
 *
 * @param tag the identifier octet
 * @param content one character for each byte
 */
record Der(int tag, String content) {
    static final int BIT_STRING = 0x03;
    static final int OCTET_STRING = 0x04;
    static final int SEQUENCE = 0x30;

    /** The constructed fields {@code [0]} and {@code [1]}. */
    static final int FIELD_0 = 0xa0;

    static final int FIELD_1 = 0xa1;

    static final Der ZERO = new Der(0x02, "\0");
    static final Der NULL = new Der(0x05, "");

    private static final int OBJECT_IDENTIFIER = 0x06;

    /** Three bytes give lengths up to the 16 MiB of a PEM file. */
    private static final int LENGTH_BYTES_MAX = 3;

    /** Reads exactly one value. */
    static Der read(byte[] encoded) {
        return new Der(SEQUENCE, new String(encoded, ISO_8859_1)).unwrap();
    }

    static Der sequence(Der... elements) {
        StringBuilder content = new StringBuilder();
        for (Der element : elements) {
            content.append(element.encoded());
        }
        return new Der(SEQUENCE, content.toString());
    }

    /** Encodes an object identifier such as {@code 1.3.101.112}. */
    static Der objectIdentifier(String dotted) {
        String[] arcs = dotted.split("\\.", -1);
        StringBuilder content = new StringBuilder();
        content.append((char) (40 * Integer.parseInt(arcs[0]) + Integer.parseInt(arcs[1])));
        for (int i = 2; i < arcs.length; i++) {
            int arc = Integer.parseInt(arcs[i]);
            int start = content.length();
            content.append((char) (arc & 0x7f));
            while ((arc >>= 7) > 0) {
                content.insert(start, (char) (0x80 | (arc & 0x7f)));
            }
        }
        return new Der(OBJECT_IDENTIFIER, content.toString());
    }

    Der requireTag(int expected) {
        require(tag == expected);
        return this;
    }

    /** Returns the only value in the content. */
    Der unwrap() {
        List<Der> elements = elements();
        require(elements.size() == 1);
        return elements.getFirst();
    }

    /** Returns the values in the content, which they must fill exactly. */
    List<Der> elements() {
        List<Der> elements = new ArrayList<>();
        int at = 0;
        while (at < content.length()) {
            int elementTag = content.charAt(at++);
            require((elementTag & 0x1f) != 0x1f); // No field here has a tag of several bytes.
            int length = content.charAt(at++);
            if (length >= 0x80) {
                int lengthBytes = length - 0x80;
                require(lengthBytes >= 1 && lengthBytes <= LENGTH_BYTES_MAX);
                length = 0;
                for (int i = 0; i < lengthBytes; i++) {
                    length = (length << 8) | content.charAt(at++);
                }
            }
            elements.add(new Der(elementTag, content.substring(at, at + length)));
            at += length;
        }
        return elements;
    }

    /** Returns the tag, the length and the content, as one character for each byte. */
    String encoded() {
        String length = new String(BigInteger.valueOf(content.length()).toByteArray(), ISO_8859_1);
        if (content.length() >= 0x80) {
            length = length.replaceFirst("^\0", "");
            length = (char) (0x80 | length.length()) + length;
        }
        return (char) tag + length + content;
    }

    byte[] toByteArray() {
        return encoded().getBytes(ISO_8859_1);
    }

    /** Omits the content, which may be a private key. */
    @Override
    public String toString() {
        return "Der[tag %#x, %d bytes]".formatted(tag, content.length());
    }

    static void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw new IllegalArgumentException("malformed DER");
        }
    }
}
