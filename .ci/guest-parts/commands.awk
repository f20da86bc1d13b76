# Prints each command in the sh blocks of a Markdown page on one line, without its comment.
/^ *```/ { inside = /```sh$/; next }
!inside { next }
{ sub(/^ +/, ""); sub(/ +# .*/, "") }
sub(/\\$/, "") { continued = continued $0; next }
{ print continued $0; continued = "" }
