/**
 * Lists the log ends that confirm a replica's freshness.
 *
 * <p>Entry point: {@link io.whence.kafka.protocol.logend.LogEndClient}.
 */
@NullMarked
package io.whence.kafka.protocol.logend;

import org.jspecify.annotations.NullMarked;
