package io.jangada.node.internal.apply;

import io.jangada.node.VersionSupport;

/** A log entry or a snapshot needs a cluster version that this member does not support. */
final class UnsupportedVersionException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    UnsupportedVersionException(int clusterVersion, VersionSupport support) {
        super(
                "this member is too old: its data is at cluster version "
                        + clusterVersion
                        + ", but "
                        + support.describe()
                        + "; start it with a newer release");
    }
}
