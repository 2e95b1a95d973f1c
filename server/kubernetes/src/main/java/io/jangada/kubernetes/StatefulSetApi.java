package io.jangada.kubernetes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.function.UnaryOperator;

/** What a member reads from Kubernetes and writes to it. The methods block. */
public interface StatefulSetApi {
    /** The object does not exist, or this pod may not use it. Both follow an uninstallation. */
    final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        public RefusedException(String message) {
            super(message);
        }
    }

    /** Returns the number of pods that the StatefulSet should have. */
    int replicas() throws IOException;

    /** Changes the state atomically and returns it. Writes nothing if it stays the same. */
    MembershipState update(UnaryOperator<MembershipState> change) throws IOException;

    /** Returns the kubelet's copy of the state, which may lag, or null if the pod mounts none. */
    @Nullable MembershipState readMountedCopy();
}
