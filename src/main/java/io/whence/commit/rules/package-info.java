/**
 * Validation rules for offset commits, shared by all offset stores.
 *
 * <p>Entry point: {@link io.whence.commit.rules.CommitRules}.
 */
@NullMarked
package io.whence.commit.rules;

import org.jspecify.annotations.NullMarked;
