/** Migrations of catalog records that earlier versions wrote. Pure. */
@NullMarked
package io.quorate.storage.control.admin.legacy;

import org.jspecify.annotations.NullMarked;
