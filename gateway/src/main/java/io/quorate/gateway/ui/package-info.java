/** The files of the admin UI and of the manual's site over HTTP. */
package io.quorate.gateway.ui;
