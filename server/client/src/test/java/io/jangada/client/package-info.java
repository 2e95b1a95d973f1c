/** Tests of the client and its command line, against fake servers and a real etcd. */
@NullMarked
package io.jangada.client;

import org.jspecify.annotations.NullMarked;
