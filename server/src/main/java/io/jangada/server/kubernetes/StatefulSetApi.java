package io.jangada.server.kubernetes;

import java.io.IOException;
import java.util.function.UnaryOperator;

/** What a member reads from Kubernetes and writes to it. The methods block. */
interface StatefulSetApi {
    /** The object does not exist, or this pod may not use it. Both follow an uninstallation. */
    final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        RefusedException(String message) {
            super(message);
        }
    }

    /** Returns the number of pods that the StatefulSet should have. */
    int replicas() throws IOException;

    /** Changes the state atomically and returns it. Writes nothing if it stays the same. */
    MembershipState update(UnaryOperator<MembershipState> change) throws IOException;
}
