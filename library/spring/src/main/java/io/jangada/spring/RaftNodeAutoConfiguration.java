package io.jangada.spring;

import io.jangada.embedded.RaftListener;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.RaftNodeBuilder;
import io.jangada.micrometer.RaftMetrics;
import io.jangada.node.StateMachine;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

import java.io.IOException;

/**
 * Starts a {@link RaftNode} for the application's {@link StateMachine} bean, from the properties
 * under {@code jangada.node}, and publishes its health and metrics.
 */
@AutoConfiguration
@ConditionalOnBooleanProperty(name = "jangada.node.enabled", matchIfMissing = true)
@Conditional(StarterConditions.OnNode.class)
@EnableConfigurationProperties(RaftNodeProperties.class)
public final class RaftNodeAutoConfiguration {
    RaftNodeAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean(RaftNode.class)
    RaftNode<?> raftNode(
            StateMachine<?> machine,
            RaftNodeProperties properties,
            ObjectProvider<RaftNodeCustomizer> customizers) {
        RaftNodeBuilder<?> builder = RaftNode.builder(machine);
        properties.applyTo(builder);
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        try {
            return builder.start();
        } catch (IllegalArgumentException | IOException refused) {
            throw new MemberStartException(RaftNodeProperties.PREFIX, refused);
        }
    }

    /** Boot never makes this type lazy, so the member also starts under lazy initialization. */
    @Bean
    SmartInitializingSingleton raftListenerRegistrar(
            RaftNode<?> node, ObjectProvider<RaftListener> listeners) {
        return () -> listeners.orderedStream().forEach(node::addListener);
    }

    @Bean
    LivenessReporter raftLivenessReporter(RaftNode<?> node, ApplicationContext context) {
        return new LivenessReporter(node, context);
    }

    @Bean
    @ConditionalOnMissingBean
    RaftMetrics raftMetrics(RaftNode<?> node) {
        return new RaftMetrics(node);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static final class HealthConfiguration {
        @Bean
        @ConditionalOnEnabledHealthIndicator("raft")
        @ConditionalOnMissingBean(name = "raftHealthIndicator")
        HealthIndicator raftHealthIndicator(RaftNode<?> node) {
            return new RaftHealthIndicator(node);
        }
    }
}
