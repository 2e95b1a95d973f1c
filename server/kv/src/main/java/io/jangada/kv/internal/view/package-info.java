/** What readers see of the storage: the published revisions, their ranges and their events. */
@NullMarked
package io.jangada.kv.internal.view;

import org.jspecify.annotations.NullMarked;
