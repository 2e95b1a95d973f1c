/**
 * What a member serves on which client URL: gRPC, the JSON gateway, the console, and the endpoints
 * for health and metrics. Start with {@link io.jangada.server.frontend.ClientFrontend}.
 */
@NullMarked
package io.jangada.server.frontend;

import org.jspecify.annotations.NullMarked;
