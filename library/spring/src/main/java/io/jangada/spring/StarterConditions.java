package io.jangada.spring;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Chooses between a member and a host by the properties that the application has set. */
final class StarterConditions {
    private StarterConditions() {}

    static final class OnHost implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return hasProperties(context, RaftHostProperties.PREFIX);
        }
    }

    /** Also without any property, so that the start names the missing ones. */
    static final class OnNode implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return hasProperties(context, RaftNodeProperties.PREFIX)
                    || !hasProperties(context, RaftHostProperties.PREFIX);
        }
    }

    private static boolean hasProperties(ConditionContext context, String prefix) {
        ConfigurationPropertyName name = ConfigurationPropertyName.of(prefix);
        for (ConfigurationPropertySource source :
                ConfigurationPropertySources.get(context.getEnvironment())) {
            if (source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT) {
                return true;
            }
        }
        return false;
    }
}
