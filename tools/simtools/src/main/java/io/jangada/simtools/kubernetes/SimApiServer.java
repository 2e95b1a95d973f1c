package io.jangada.simtools.kubernetes;

import io.jangada.kubernetes.MembershipState;
import io.jangada.kubernetes.StatefulSetApi;
import io.jangada.sim.chance.Choice;

import java.io.IOException;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The StatefulSet and the ConfigMap, behind an API that fails for all pods at once, or loses the
 * response to a write.
 */
final class SimApiServer implements StatefulSetApi {
    int replicas;
    MembershipState state = new MembershipState(Map.of());
    boolean isDown;

    private final Choice choice;

    SimApiServer(Choice choice) {
        this.choice = choice;
    }

    @Override
    public int replicas() throws IOException {
        requireUp();
        return replicas;
    }

    @Override
    public MembershipState update(UnaryOperator<MembershipState> change) throws IOException {
        requireUp();
        MembershipState before = state;
        state = change.apply(before);
        if (!state.equals(before) && choice.happens(0.1)) {
            throw new IOException("the API's response was lost");
        }
        return state;
    }

    @Override
    public MembershipState readMountedCopy() {
        return state;
    }

    private void requireUp() throws IOException {
        if (isDown) {
            throw new IOException("the API is down");
        }
    }
}
