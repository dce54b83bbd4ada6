#!/bin/sh
echo create >>/root/scripts
