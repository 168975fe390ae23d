/** Tests that Arquillian deploys and runs inside a Jakarta EE server. */
package io.epona.arquillian;
