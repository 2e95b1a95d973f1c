package io.jangada.spring;

import io.jangada.embedded.RaftListener;
import io.jangada.embedded.RaftNode;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/**
 * Marks the application as broken when its member fails. It listens only once the application is
 * ready, because Boot's start would overwrite the state. The member repeats an earlier failure.
 */
final class LivenessReporter implements ApplicationListener<ApplicationReadyEvent> {
    private final RaftNode<?> node;
    private final ApplicationContext context;

    LivenessReporter(RaftNode<?> node, ApplicationContext context) {
        this.node = node;
        this.context = context;
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        if (event.getApplicationContext().equals(context)) {
            node.addListener(
                    new RaftListener() {
                        @Override
                        public void onFailed(String reason, @Nullable Throwable cause) {
                            AvailabilityChangeEvent.publish(
                                    context, cause == null ? reason : cause, LivenessState.BROKEN);
                        }
                    });
        }
    }
}
