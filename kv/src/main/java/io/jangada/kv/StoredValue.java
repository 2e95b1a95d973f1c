package io.jangada.kv;

/**
 * The content of a {@link Value} that stays on disk until it is used.
 *
 * @param pin keeps the value, until the receiver of the result releases it
 */
record StoredValue(StoredVersion version, EngineVersionReader reader, Pin pin) {

    byte[] read() {
        pin.requireOpen();
        return reader.load(version).value().array();
    }
}
