/** Migrations of catalog records that earlier versions wrote. Pure. */
@NullMarked
package io.quorate.storage.admin.legacy;

import org.jspecify.annotations.NullMarked;
