/** Immutable maps and lists that share most of their structure with their previous version. */
@NullMarked
package io.quorate.model.sharing;

import org.jspecify.annotations.NullMarked;
