/**
 * The server's flags, environment variables and configuration file, validated into one {@code
 * ServerConfig}.
 *
 * <p>To add a flag, declare it in {@code ServerFlags} and read it with {@code Flags.get}.
 */
@NullMarked
package io.jangada.server.config;

import org.jspecify.annotations.NullMarked;
