# Container health check: exits with 0 if the broker is ready. Uses only bash built-ins.
{
    if exec 3<>/dev/tcp/127.0.0.1/"${EPONA_HTTP_PORT:-7668}"; then
        printf 'GET /health/ready HTTP/1.0\r\n\r\n' >&3
        IFS= read -r -t 4 answer <&3
        case $answer in
            HTTP/*\ 200\ *) exit 0 ;;
            HTTP/*) exit 1 ;;
        esac
    fi
    : </dev/tcp/127.0.0.1/"${EPONA_PORT:-7667}"
} 2>/dev/null
