package io.jangada.spring;

import io.jangada.embedded.RaftHost;
import io.jangada.embedded.RaftHostBuilder;
import io.jangada.embedded.RaftHostListener;
import io.jangada.embedded.ReplicaFactory;
import io.jangada.micrometer.RaftHostMetrics;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

import java.io.IOException;

/**
 * Starts a {@link RaftHost} for the application's {@link ReplicaFactory} bean, if there are
 * properties under {@code jangada.host}, and publishes its health and metrics.
 */
@AutoConfiguration
@ConditionalOnBooleanProperty(name = "jangada.host.enabled", matchIfMissing = true)
@Conditional(StarterConditions.OnHost.class)
@EnableConfigurationProperties(RaftHostProperties.class)
public final class RaftHostAutoConfiguration {
    RaftHostAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean(RaftHost.class)
    RaftHost<?> raftHost(
            ReplicaFactory<?> factory,
            RaftHostProperties properties,
            ObjectProvider<RaftHostListener<?>> listener,
            ObjectProvider<RaftHostCustomizer> customizers) {
        RaftHostBuilder<?> builder = RaftHost.builder(factory);
        properties.applyTo(builder);
        listener.ifAvailable(bean -> setListener(builder, bean));
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        try {
            return builder.start();
        } catch (IllegalArgumentException | IOException refused) {
            throw new MemberStartException(RaftHostProperties.PREFIX, refused);
        }
    }

    @SuppressWarnings("unchecked") // The application's factory and listener have one result type.
    private static <R> void setListener(RaftHostBuilder<R> builder, RaftHostListener<?> listener) {
        builder.listener((RaftHostListener<R>) listener);
    }

    /** Boot never makes this type lazy, so the host also starts under lazy initialization. */
    @Bean
    SmartInitializingSingleton raftHostStarter(ObjectProvider<RaftHost<?>> host) {
        return () -> host.ifAvailable(started -> {});
    }

    @Bean
    @ConditionalOnMissingBean
    RaftHostMetrics raftHostMetrics(RaftHost<?> host) {
        return new RaftHostMetrics(host);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static final class HealthConfiguration {
        @Bean
        @ConditionalOnEnabledHealthIndicator("rafthost")
        @ConditionalOnMissingBean(name = "raftHostHealthIndicator")
        HealthIndicator raftHostHealthIndicator(RaftHost<?> host) {
            return new RaftHostHealthIndicator(host);
        }
    }
}
