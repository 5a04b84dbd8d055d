/** Encryption of the catalog's secrets, with master keys that are kept outside the catalog. */
package io.quorate.model.secret;
