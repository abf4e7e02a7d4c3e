#!/bin/sh
# This file must be reported: the variable is not quoted.
ls $1
