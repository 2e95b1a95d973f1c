package io.jangada.frontend.http.codec;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;

/**
 * Netty's decoder of headers, with an estimate of its dynamic table's heap, which Netty does not
 * tell. The table is empty for some clients, and Go's fill it with their timeouts. The estimate
 * follows the insertions in each header block (RFC 7541, section 6). Owned by the connection's
 * event loop.
 */
public final class MeteredHeadersDecoder extends DefaultHttp2HeadersDecoder {
    /** What an entry counts for the table's limit, without its text (section 4.1). */
    private static final int ENTRY_SIZE = 32;

    private static final int ENTRY_HEAP_BYTES = 16;
    private static final int STRING_HEAP_BYTES = 48;

    /** Netty's array has a slot for each entry that the table could hold. */
    private static final int SLOT_HEAP_BYTES = 4;

    /** Each change of the estimate takes the account's lock, so it grows in steps. */
    private static final int STEP_BYTES = 64;

    /** A table that has grown beyond a few steps, such as with deadlines, will soon be full. */
    private static final int LONG_STEP_BYTES = 4 * STEP_BYTES;

    private int tableSizeMax = Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE;
    private long tableSize;
    private long entriesHeapBytes;
    private long tableHeapBytes = (long) SLOT_HEAP_BYTES * (tableSizeMax / ENTRY_SIZE);

    /** The position in the block that is being scanned. */
    private int position;

    MeteredHeadersDecoder() {
        super(/* validateHeaders= */ true, ConnectionLimits.HEADER_BYTES_MAX);
    }

    @Override
    public long maxHeaderListSizeGoAway() {
        return ConnectionLimits.HEADER_BLOCK_BYTES_MAX;
    }

    /**
     * Netty would fail a client that acknowledges a smaller table but keeps using the default one.
     * The table therefore shrinks only when the client says so, and is charged until then.
     */
    @Override
    public void maxHeaderTableSize(long acknowledged) {}

    @Override
    protected HeaderList newHeaders() {
        return new HeaderList(/* validate= */ true);
    }

    public long tableHeapBytes() {
        return tableHeapBytes;
    }

    @Override
    public Http2Headers decodeHeaders(int streamId, ByteBuf block) throws Http2Exception {
        position = block.readerIndex();
        while (position < block.writerIndex()) {
            // Most fields are an index of one byte, which is above 0x80 and below 0xff.
            if (block.getByte(position) < -1) {
                position++;
            } else {
                scanField(block);
            }
        }
        return super.decodeHeaders(streamId, block);
    }

    /** It passes over malformed input, which Netty then rejects. */
    private void scanField(ByteBuf block) {
        int first = block.getUnsignedByte(position);
        if (first >= 0x80) { // an indexed field
            int _ = readInteger(block, 0x7f);
        } else if (first >= 0x20 && first < 0x40) { // a new size of the table
            tableSizeMax =
                    Math.min(readInteger(block, 0x1f), Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE);
            tableHeapBytes = 0;
            resize(0, 0);
        } else {
            boolean inserted = first >= 0x40;
            int strings = readInteger(block, inserted ? 0x3f : 0x0f) == 0 ? 2 : 1;
            long textBytes = skipString(block) + (strings == 2 ? skipString(block) : 0);
            if (inserted) {
                resize(
                        ENTRY_SIZE + textBytes,
                        ENTRY_HEAP_BYTES + (long) STRING_HEAP_BYTES * strings + textBytes);
            }
        }
    }

    /**
     * Adds to the table. A full table evicts entries, which are taken to be average ones. That does
     * not lower the estimate, which would otherwise change with every few calls.
     */
    private void resize(long addedSize, long addedHeapBytes) {
        tableSize += addedSize;
        entriesHeapBytes += addedHeapBytes;
        if (tableSize > tableSizeMax) {
            entriesHeapBytes = entriesHeapBytes * tableSizeMax / tableSize;
            tableSize = tableSizeMax;
        }
        int step = entriesHeapBytes > 4 * LONG_STEP_BYTES ? LONG_STEP_BYTES : STEP_BYTES;
        long estimate =
                Math.ceilDiv(entriesHeapBytes, step) * step
                        + (long) SLOT_HEAP_BYTES * (tableSizeMax / ENTRY_SIZE);
        tableHeapBytes = Math.max(tableHeapBytes, estimate);
    }

    /** Returns the most that the string takes when decoded. No Huffman code is below five bits. */
    private long skipString(ByteBuf block) {
        if (position >= block.writerIndex()) {
            return 0;
        }
        boolean huffman = block.getByte(position) < 0;
        int claimed = readInteger(block, 0x7f);
        int length = Math.min(claimed, block.writerIndex() - position);
        position += length;
        return huffman ? length * 8L / 5 : length;
    }

    /** Reads an integer (section 5.1), of which only the lowest 28 bits count. */
    private int readInteger(ByteBuf block, int prefixMask) {
        int value = block.getByte(position++) & prefixMask;
        boolean continues = value == prefixMask;
        for (int shift = 0; continues && position < block.writerIndex(); shift += 7) {
            int next = block.getByte(position++);
            value += shift < 28 ? (next & 0x7f) << shift : 0;
            continues = next < 0;
        }
        return value;
    }
}
