/**
 * Checks access policy files offline, with the server's parser.
 *
 * <p>Entry point: {@link io.whence.cli.policy.PolicyCommand}.
 */
@NullMarked
package io.whence.cli.policy;

import org.jspecify.annotations.NullMarked;
