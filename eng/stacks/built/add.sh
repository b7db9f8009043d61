#!/bin/sh
echo "$QUERY_STRING" >>/data/numbers && printf 'Content-Type: text/plain\r\n\r\nadded'
